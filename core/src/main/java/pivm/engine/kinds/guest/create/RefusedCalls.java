package pivm.engine.kinds.guest.create;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.CloudInitDrive;
import pivm.engine.kinds.guest.compare.DiskFormats;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.outage.StartCheck;
import pivm.engine.model.outage.StartNeeds;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.DiskReach;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.VolumeRef;

/**
 * Follows a guest's config through the steps of its plan, and finds the calls that Proxmox would
 * refuse because of what the guest has at that point.
 */
final class RefusedCalls {
  private static final String TPM = "tpmstate0";

  private final GuestType type;

  private final Inventory inventory;
  private final SortedMap<String, String> values = new TreeMap<>();
  private final Set<String> problems = new LinkedHashSet<>();

  private RefusedCalls(GuestType type, Inventory inventory) {
    this.type = type;

    this.inventory = inventory;
  }

  /** Returns each problem together with its solution. */
  static List<String> in(List<Step> steps, DesiredGuest guest, Inventory inventory) {
    var calls = new RefusedCalls(guest.type(), inventory);
    calls.take(inventory.guest(guest.vmid()));
    steps.forEach(calls::follow);
    return List.copyOf(calls.problems);
  }

  private void take(@Nullable ObservedGuest guest) {
    GuestConfig config = guest == null ? null : guest.config();
    if (config != null) {
      values.putAll(config.values());
    }
  }

  private void follow(Step step) {
    switch (step.operation()) {
      case Operation.Clone clone -> {
        take(inventory.guest(clone.source()));
        pool(clone.pool());
        allowed("its disks", clone.storage(), clone.format(), true);
        Storage storage = inventory.storage(clone.storage());
        if (storage != null && !storage.usableOn(step.node())) {
          problems.add(
              "it has to be cloned on %s, the node of its template, where the storage %s is not available; choose another storage, or declare a node that has it"
                  .formatted(step.node(), storage.id()));
        }
      }
      case Operation.Create create -> {
        set(create.parameters(), step.node());
        pool(Setting.values(create.parameters()).get("pool"));
      }
      case Operation.Configure configure -> {
        cloudInit(Setting.texts(configure.set()));
        Setting.texts(configure.set()).forEach((key, text) -> format(configure.vmid(), key, text));
        tpm(Setting.texts(configure.set()).get(TPM));
        values.keySet().removeAll(configure.delete());
        set(configure.set(), step.node());
        bridges(step.node(), true);
      }
      case Operation.MoveDisk move ->
          takes(move.storage(), move.disk() + " can't be moved to", step.node());
      case Operation.Migrate move ->
          move.storages()
              .values()
              .forEach(id -> takes(id, "its disks can't be moved to", move.target()));
      case Operation.Start _ -> bridges(step.node(), false);
      default -> {}
    }
  }

  /** The inventory has the pools that the plan creates. One that PIVM can't see may exist. */
  private void pool(@Nullable String pool) {
    if (pool != null
        && !pool.isEmpty()
        && !inventory.cluster().pools().contains(pool)
        && inventory.rights().has("/pool/" + pool, "Pool.Audit")) {
      problems.add(
          "the pool '%s' doesn't exist; correct the name, or declare it: pivm pool add %1$s"
              .formatted(pool));
    }
  }

  private void usable(String key, String value) {
    String problem = UnusableValue.problem(type, key, value);
    if (problem != null) {
      problems.add(problem);
    }
  }

  private void set(Map<String, Setting> settings, String node) {
    Map<String, String> texts = Setting.texts(settings);
    values.putAll(texts);
    Setting.values(settings).forEach(this::usable);
    texts.forEach((key, text) -> {
      DiskSetting disk =
          DiskSetting.isDisk(type, key) ? GuestDisk.read(type, key, text).setting() : null;
      if (disk instanceof DiskSetting.CdRom
          && VolumeRef.parse(text.split(",", 2)[0])
              instanceof VolumeRef.CloudInit(String storage)) {
        takes(storage, key + " can't be created on", node);
      }
      if (disk != null && disk.makesVolume()) {
        takes(disk.storage(), key + " can't be created on", node);
        unsized(key, disk);
        if (type == GuestType.QEMU) {
          allowed(
              key,
              disk.storage(),
              disk.options().get("format"),
              disk instanceof DiskSetting.Import);
        }
      }
      if (type == GuestType.QEMU
          && DiskSetting.isDisk(type, key)
          && text.matches("(?:.*,)?(?:file=)?[^,=]+:iso/.*")
          && !text.contains("media=cdrom")) {
        problems.add(
            key
                + " is an ISO image, which Proxmox only accepts in a CD-ROM drive; add media=cdrom");
      }
    });
  }

  /**
   * Only a folder or a dataset can have no size (pve-container, {@code alloc_disk} in
   * src/PVE/LXC.pm).
   */
  private void unsized(String key, DiskSetting disk) {
    Storage storage = inventory.storage(disk.storage());
    if (disk instanceof DiskSetting.Allocate
        && Long.valueOf(0).equals(disk.bytes())
        && storage != null
        && Set.of("lvm", "lvmthin", "rbd").contains(storage.type())) {
      problems.add(key + " can't have size 0 on " + storage.id() + "; give it a size in GiB");
    }
  }

  /** Proxmox still counts a drive that the same call removes (src/PVE/API2/Qemu.pm). */
  private void cloudInit(Map<String, String> set) {
    for (String added : type == GuestType.QEMU ? CloudInitDrive.keys(set) : List.<String>of()) {
      for (String present : CloudInitDrive.keys(values)) {
        if (!present.equals(added)) {
          problems.add(
              "%s would be a cloud-init drive besides %s, which Proxmox refuses; declare it as %2$s, or set %2$s=null while the VM is shut down"
                  .formatted(added, present));
        }
      }
    }
  }

  /**
   * Proxmox looks up the bridge of each of a container's cards when it starts, and after any change
   * (pve-container, src/PVE/LXC.pm {@code update_lxc_config}).
   *
   * @param changes false for a start, where a bridge that the node lacks counts as a consequence
   */
  private void bridges(String node, boolean changes) {
    if (type != GuestType.LXC || "1".equals(values.get("template"))) {
      return;
    }
    for (NetworkCard card : NetworkCard.of(type, values)) {
      if (card.bridge() == null) {
        problems.add(
            card.key()
                + " has no bridge, and Proxmox neither starts nor changes such a container; add"
                + " bridge= to it (with link_down=1 to keep it disconnected)");
      }
    }
    if (changes) {
      StartCheck.arriving(inventory, null, StartNeeds.of(type, values), node)
          .ofBridges()
          .with(StartCheck.Answer.NO)
          .forEach(one ->
              problems.add(
                  one.reason()
                      + ", so Proxmox would refuse any change to the container; "
                      + one.remedy()));
    }
  }

  /**
   * Checks that a storage takes a new volume. The inventory has the plan's changes to storages.
   *
   * @param refusal the words before the storage's name
   */
  private void takes(@Nullable String id, String refusal, String node) {
    Storage storage = inventory.storage(id);
    String start = refusal + " " + id + ", which ";
    if (id != null && DiskReach.lacksStorage(id, inventory)) {
      problems.add(start + "doesn't exist; choose another storage");
    }
    if (storage == null) {
      return;
    }
    String content = type == GuestType.QEMU ? "images" : "rootdir";
    if (!storage.content().isEmpty() && !storage.allows(content)) {
      problems.add(start + "doesn't allow the content type " + content);
    }

    if (!storage.onNode(node)) {
      problems.add(
          start
              + (storage.enabled() ? "is limited to other nodes than " + node : "is disabled")
              + ", or will be by this plan; choose another storage");
    } else if (inventory.online(node) && !storage.usableOn(node)) {
      problems.add(start + "is not active on " + node + "; find out why with pvesm status");
    }
  }

  /** See {@code prohibit_tpm_version_change} in qemu-server's src/PVE/API2/Qemu.pm. */
  private void tpm(@Nullable String text) {
    String former = values.get(TPM);
    if (text != null
        && former != null
        && GuestDisk.read(type, TPM, former).setting() instanceof DiskSetting.Attach old
        && GuestDisk.read(type, TPM, text).setting() instanceof DiskSetting.Attach next
        && old.volume().equals(next.volume())) {
      String version = old.options().getOrDefault("version", "v1.2");
      if (!version.equals(next.options().getOrDefault("version", "v1.2"))) {
        problems.add(
            "its TPM has the version %s, which can't be changed; declare that, or remove %s in an earlier run, which loses its keys"
                .formatted(version, TPM));
      }
    }
  }

  /** An option doesn't convert a volume. */
  private void format(int vmid, String key, String text) {
    GuestDisk disk =
        type == GuestType.QEMU && DiskSetting.isDisk(type, key)
            ? GuestDisk.read(type, key, text)
            : null;
    if (disk != null
        && disk.setting() instanceof DiskSetting.Attach volume
        && !volume.options().getOrDefault("format", disk.format()).equals(disk.format())) {
      String format = volume.options().get("format");
      problems.add(
          "%s is %s, and PIVM only converts a disk when it moves it to another storage; declare format=%s, or convert it first: qm disk move %d %s %s --format %s"
              .formatted(key, disk.format(), disk.format(), vmid, key, disk.storage(), format));
    }
  }

  private void allowed(
      String disk, @Nullable String storage, @Nullable String format, boolean copy) {
    if (storage != null
        && format != null
        && !new DiskFormats(inventory).allows(storage, format, copy)) {
      problems.add(
          "the storage %s only holds raw disks, so %s can't be %s; leave format out, or choose another storage"
              .formatted(storage, disk, format));
    }
  }
}
