package pivm.engine.model.outage;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.HostingFacts;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.NodePath;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Processor;
import pivm.engine.model.inventory.ReplicationJob;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.FileRole;
import pivm.engine.model.outage.GuestOutcome.Cause;
import pivm.engine.model.outage.StartCheck.Answer;
import pivm.engine.model.outage.StartCheck.Finding;
import pivm.engine.model.outage.StartNeeds.Item;
import pivm.engine.model.outage.StartNeeds.Kind;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.schema.ApiHistory.Feature;
import pivm.proxmox.schema.ProxmoxVersion;

/**
 * Compares what a guest needs with what a node has (qemu-server, src/PVE/QemuServer.pm {@code
 * vm_start} and {@code config_to_command}; pve-container, src/PVE/LXC.pm {@code vm_start}).
 */
final class StartAttempt {

  static final String ACTIVATE = "find out why it isn't active there";
  static final String MOVE_FILE = "put that file on another storage";

  private final Inventory inventory;
  private final @Nullable ObservedGuest guest;
  private final String node;
  private final boolean disksArrive;
  private final List<Finding> findings = new ArrayList<>();
  private @Nullable Instant dataFrom;

  StartAttempt(
      Inventory inventory, @Nullable ObservedGuest guest, String node, boolean disksArrive) {
    this.inventory = inventory;
    this.guest = guest;
    this.node = node;
    this.disksArrive = disksArrive;
  }

  StartCheck check(StartNeeds needs) {
    for (Item item : needs.items()) {
      switch (item.sort()) {
        case DISK, UNREPLICATED_DISK -> disk(item, needs.content());
        case STORAGE -> storage(item);
        case ISO, SNIPPET -> file(item);
        case BRIDGE -> bridge(item);
        case MAPPING -> mapping(item, needs);
        case HOST_DEVICE, SHARED_PATH, OPTIONAL_PATH ->
            Optional.ofNullable(new PathCheck(inventory, node).judge(item, needs, guest))
                .ifPresent(findings::add);
      }
    }
    needs.items().stream()
        .map(Item::key)
        .filter(key -> key.startsWith("hostpci"))
        .findFirst()
        .ifPresent(this::iommu);
    version(needs.features());
    Node host = inventory.node(node);
    if (host != null) {
      size(needs, host);
      model(needs.cpuType(), host.processor());
    }
    return new StartCheck(findings, dataFrom);
  }

  /** Also looks for the volumes that the guest has at its next start. */
  StartAttempt withVolumes(GuestConfig config) {
    if (!inventory.hosting().lost().isEmpty()) {
      for (GuestDisk disk : GuestDisk.next(config)) {
        if (inventory.hosting().isLost(disk.volume(), node)) {
          fails(
              Cause.VOLUME,
              disk.key(),
              "the volume of its " + disk.key() + " (" + disk.volume() + ") no longer exists",
              "restore that volume, or remove " + disk.key());
        }
      }
    }
    return this;
  }

  /** Also looks for conflicts among the settings that the guest has at its next start. */
  StartAttempt withSettings(GuestConfig config) {
    StartConflict.in(config.type(), config.nextValues())
        .forEach(one -> fails(Cause.SETTINGS, one.keys().getFirst(), one.reason(), one.remedy()));
    return this;
  }

  private boolean atHome() {
    return guest != null && guest.node().equals(node);
  }

  /**
   * A node drops the config lines that it can't parse, so a guest may start without a disk or card.
   */
  private void version(List<Feature> features) {
    ProxmoxVersion installed = inventory.hosting().versions().get(node);
    if (installed == null
        || (guest != null && installed.equals(inventory.hosting().versions().get(guest.node())))) {
      return;
    }
    features.stream()
        .filter(one -> installed.isBefore(one.since()))
        .findFirst()
        .ifPresent(one ->
            findings.add(
                new Finding(
                    disksArrive ? Answer.NO : Answer.UNKNOWN,
                    Cause.VERSION,
                    one.key(),
                    one.missingOn(node, installed),
                    "update " + node + " first")));
  }

  private void size(StartNeeds needs, Node host) {
    Integer cores = host.cores();
    if (cores != null && cores > 0 && needs.cpus() > cores) {
      fails(
          Cause.CPUS,
          "cores",
          "it has " + needs.cpus() + " CPUs, but " + node + " has only " + cores,
          "give it fewer cores, or choose another node");
    }
  }

  private void model(String type, @Nullable Processor cpu) {
    if (!CpuTypes.isDemanding(type) || runsOn(type, cpu)) {
      return;
    }
    if (cpu == null) {
      findings.add(unread("cpu", "the CPU of " + node));
    } else if (CpuTypes.exceeds(type, cpu)) {
      fails(
          Cause.CPUS,
          "cpu",
          "the CPU of " + node + " (" + cpu.model() + ") can't provide its CPU type " + type,
          "choose a CPU type that it provides, such as " + CpuTypes.COMMON);
    }
  }

  /** A VM that is running with this type on such a CPU has shown that the two fit. */
  private boolean runsOn(String type, @Nullable Processor cpu) {
    if (guest == null || !guest.running()) {
      return false;
    }
    GuestConfig config = guest.config();
    Node home = inventory.node(guest.node());
    return config != null
        && type.equals(CpuTypes.of(config.values()))
        && (atHome() || (cpu != null && home != null && cpu.equals(home.processor())));
  }

  /**
   * Returns the item's storage. If the node can't use that storage, records a finding and returns
   * null.
   */
  private @Nullable Storage storage(Item item) {
    String id = item.storage();
    Storage storage = inventory.storage(id);
    if (storage == null && !inventory.rights().has("/storage/" + id, "Datastore.Audit")) {
      findings.add(unread(item.key(), "storage " + id));
      return null;
    }
    if (storage == null || !storage.usableOn(node)) {
      boolean defined = storage != null && storage.onNode(node);
      fails(
          Cause.STORAGE,
          item.key(),
          disksArrive && !defined
              ? node + " has no storage " + id
              : "storage " + id + " is not available on " + node,
          defined ? ACTIVATE : "put " + item.key() + " on a storage that " + node + " has");
      return null;
    }
    return storage;
  }

  private void disk(Item item, String content) {
    Storage storage = storage(item);
    if (storage == null) {
      return;
    }
    // A start only checks the content type for images (pve-container, __mountpoint_mount in
    // LXC.pm).
    boolean checked = disksArrive || !item.subvolume();
    if (checked && !storage.content().isEmpty() && !storage.allows(content)) {
      fails(
          Cause.STORAGE,
          item.key(),
          "storage " + storage.id() + " doesn't allow the content type " + content,
          "allow it, or put " + item.key() + " on another storage");
    } else if (guest != null && !disksArrive && !storage.shared() && !atHome()) {
      replica(guest, item, storage);
    }
  }

  private void replica(ObservedGuest of, Item item, Storage storage) {
    if (item.sort() != Kind.DISK || !storage.type().equals("zfspool")) {
      fails(
          Cause.LOCAL_DISK,
          item.key(),
          "its disk is on the local storage " + storage.id(),
          "put " + item.key() + " on shared or replicated storage");
      return;
    }
    ReplicationJob job = inventory.cluster().replicationTo(of.vmid(), node);
    ReplicationJob.Status status = job == null ? null : job.status();
    dataFrom = status == null ? null : status.lastSync();
    if (!inventory.cluster().replication().isKnown() || (job != null && status == null)) {
      findings.add(unread(item.key(), "its replication"));
    } else if (dataFrom == null) {
      fails(
          Cause.LOCAL_DISK,
          item.key(),
          "its disk on " + storage.id() + " has no replica on " + node,
          "replicate it to " + node);
    }
  }

  private void file(Item item) {
    if (isOnOwnShare(item)) {
      fails(
          item.sort() == Kind.ISO ? Cause.ISO : Cause.SNIPPET,
          item.key(),
          item.label() + " is on a storage that this guest serves itself",
          MOVE_FILE);
      return;
    }
    Storage storage = storage(item);
    if (storage == null) {
      return;
    }
    boolean iso = item.sort() == Kind.ISO;
    Set<String> files = files(storage, item);
    NodePath found = inventory.hosting().paths().at(node, item.name());
    if (files == null && found != null && found.isKnown()) {
      files = found.exists() ? Set.of(item.name()) : Set.of();
    }
    if (found != null
        && found.type() == NodePath.Type.FILE
        && item.key().equals(FileRole.HOOK_KEY)) {
      fails(
          Cause.SNIPPET,
          item.key(),
          item.label() + " is not executable on " + node,
          "run chmod +x on it");
    } else if (files == null) {
      // Listing snippets takes a privilege that most tokens lack.
      if (iso || !(atHome() || storage.shared())) {
        String listing = (iso ? "the ISO images on " : "the snippets on ") + storage.id();
        findings.add(unread(item.key(), listing));
      }
    } else if (!files.contains(item.name())) {
      String role = iso ? " in its drive" : " (" + item.key() + ")";
      fails(
          iso ? Cause.ISO : Cause.SNIPPET,
          item.key(),
          item.name() + role + " is missing on " + node,
          FileRole.ownName(item.name()) != null
              ? "let pivm apply copy the file there"
              : atHome()
                  ? "put the file there, or " + (iso ? "empty " : "remove ") + item.key()
                  : "copy the file there, or put it on shared storage"
                      + (iso
                          ? ""
                          : "; PIVM copies a file that the guest's entry declares to every node"));
    }
  }

  /** A share is gone while its server is off, which a live migration avoids. */
  private boolean isOnOwnShare(Item item) {
    Storage storage = inventory.storage(item.storage());
    return guest != null
        && storage != null
        && !guest.template()
        && !(disksArrive && guest.running() && guest.type() == GuestType.QEMU)
        && Dependencies.of(inventory).isOwnShare(guest, storage);
  }

  private @Nullable Set<String> files(Storage storage, Item item) {
    return inventory
        .hosting()
        .files()
        .get(new HostingFacts.Listing(storage.id(), node, item.content()));
  }

  private void bridge(Item item) {
    Node host = inventory.node(node);
    Set<String> bridges = host == null ? null : host.bridges();
    if (bridges != null && bridges.contains(item.name())) {
      return;
    }
    if (wouldShow(item.name())
        && inventory
            .hosting()
            .unlistedBridges()
            .getOrDefault(node, Set.of())
            .contains(item.name())) {
      findings.add(
          new Finding(
              Answer.UNKNOWN,
              Cause.BRIDGE,
              item.key(),
              node
                  + " doesn't list the bridge "
                  + item.name()
                  + ", although a running guest uses it",
              "check that it exists there"));
    } else if (bridges != null && wouldShow(item.name())) {
      fails(
          Cause.BRIDGE,
          item.key(),
          node + " has no bridge " + item.name(),
          "create it there, or connect " + item.key() + " to another bridge");
    } else {
      findings.add(unread(item.key(), "the bridges of " + node));
    }
  }

  /** Proxmox only lists the bridges that the user is allowed to see. */
  private boolean wouldShow(String bridge) {
    AccessRights rights = inventory.rights();
    return rights.hasBelow("/sdn/zones", "SDN.Audit")
        || rights.hasBelow("/sdn/zones", "SDN.Use")
        || inventory.nodes().values().stream()
            .map(Node::bridges)
            .anyMatch(seen -> seen != null && seen.contains(bridge));
  }

  private void mapping(Item item, StartNeeds needs) {
    HostingFacts.Mapping mapping = inventory.hosting().mappings().get(item.name());
    if (mapping == null) {
      findings.add(unread(item.key(), "the mapping " + item.name()));
    } else if (!mapping.nodes().contains(node)) {
      fails(
          Cause.DEVICE,
          item.key(),
          "the mapping "
              + item.name()
              + (mapping.nodes().isEmpty() ? " doesn't exist" : " has no entry for " + node),
          mapping.nodes().isEmpty()
              ? "declare it, or correct its name"
              : "add one, or choose another node");
    }
    var paths = new PathCheck(inventory, node);
    for (Item folder : paths.mapped(item)) {
      Optional.ofNullable(paths.judge(folder, needs, guest)).ifPresent(findings::add);
    }
  }

  /**
   * Since Linux 6.8, only the firmware or an argument turns it off (pve-docs,
   * qm-pci-passthrough.adoc).
   */
  private void iommu(String key) {
    if (!inventory.hosting().iommu().getOrDefault(node, true)) {
      Node host = inventory.node(node);
      Processor cpu = host == null ? null : host.processor();
      fails(
          Cause.DEVICE,
          key,
          node + " has no IOMMU, which " + key + " needs",
          (cpu != null && cpu.isNotFrom(Processor.INTEL)
                  ? "turn on AMD-Vi in its firmware, and apply and reboot after: pivm kernel-arg remove %s/amd_iommu"
                  : "turn on VT-d in its firmware, and apply and reboot after: pivm kernel-arg set %s/intel_iommu value=on")
              .formatted(node));
    }
  }

  private void fails(Cause cause, String key, String reason, String remedy) {
    findings.add(new Finding(Answer.NO, cause, key, reason, remedy));
  }

  static Finding unread(String key, String subject) {
    return new Finding(Answer.UNKNOWN, Cause.UNREAD, key, subject + " could not be read", "");
  }
}
