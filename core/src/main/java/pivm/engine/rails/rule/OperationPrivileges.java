package pivm.engine.rails.rule;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.ContainerImageOperation;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.operation.RequiredPrivileges;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.Actor;
import pivm.engine.rails.MemoryEffect;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.ProjectedGuest;
import pivm.engine.rails.backup.BackupName;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;
import pivm.proxmox.schema.ProxmoxVersion;

/**
 * The privileges that a step needs: its operation's own, and those that depend on the cluster. For
 * config keys, see {@link KeyPrivileges}. They are taken from the permissions in Proxmox VE 9.2's
 * API schema and, where the schema only describes the permissions in prose, from qemu-server
 * (src/PVE/API2/Qemu.pm) and pve-container (src/PVE/API2/LXC.pm, src/PVE/LXC.pm).
 */
final class OperationPrivileges {
  private static final String SPACE = "Datastore.AllocateSpace";

  private static final String SEE_MEMORY = "see its memory";
  private static final String SEE_GUESTS = "see every guest and its memory";

  /** With qemu-server 9.2.16 and pve-container 6.1.21. */
  private static final ProxmoxVersion CHECKS_POWER = new ProxmoxVersion(9, 2, 29);

  private OperationPrivileges() {}

  /** True if only the check of a node's memory has this requirement. */
  static boolean isForMemory(RequiredPrivileges needed) {
    return needed.what().equals(SEE_MEMORY);
  }

  /** True if this requirement serves to judge what a step means for other guests. */
  static boolean isForOtherGuests(RequiredPrivileges needed) {
    return needed.what().equals(SEE_GUESTS);
  }

  static List<RequiredPrivileges> of(Step step, ProjectedCluster before) {
    List<RequiredPrivileges> all = new ArrayList<>();
    switch (step.operation()) {
      case Operation.Create create -> create(create, all);
      case Operation.Clone clone -> clone(clone, before, all);
      case Operation.Configure _ -> {}
      case Operation.HandOver handOver -> {
        all.addAll(handOver.facts().privileges());
        Stream.ofNullable(before.inventory().guest(step.vmid()))
            // A VM takes a volume without it (qemu-server, src/PVE/API2/Qemu.pm move_vm_disk).
            .filter(_ -> handOver.type() == GuestType.LXC)
            .flatMap(giver -> GuestDisk.of(giver).stream())
            .filter(disk -> disk.key().equals(handOver.disk()) && disk.storage() != null)
            .forEach(disk ->
                all.add(RequiredPrivileges.toUse(disk.storage(), "hand over a disk there")));
      }
      case Operation.Rollback rollback when changesPower(rollback, before) -> {
        all.addAll(rollback.facts().privileges());
        all.add(
            RequiredPrivileges.on(
                "/vms/" + step.vmid(), "stop or start it by a rollback", "VM.PowerMgmt"));
      }
      case Operation.Call call -> all.addAll(call.facts().privileges());
      case FirewallOperation rules when rules.scope().level() == FirewallScope.Level.VNET ->
          all.add(rules.inZone(zone(rules.scope().id(), before)));
      case Work work ->
          all.addAll(
              work.privileges(step.node(), before.request().actor() instanceof Actor.Commit));
    }
    if (step.operation() instanceof ContainerImageOperation.ReplaceRoot work) {
      ProjectedGuest container = before.guest(work.vmid());
      if (container != null) {
        replaceRoot(work, container.state(), all);
      }
    }
    if (step.onGuest() && !step.isCommand()) {
      judging(step, before, all);
    }
    return all;
  }

  /**
   * True for a running guest that gets a command, an update or a rollback, with their safety copy
   * and restart. They concern no other guest, unless it ends up with more memory.
   */
  private static boolean concernsNoOther(int vmid, ProjectedCluster before) {
    ObservedGuest guest = before.inventory().guest(vmid);
    return guest != null
        && guest.running()
        && before.plan().stepsOf(vmid).mapToLong(Step::memory).sum() <= 0
        && before
            .plan()
            .stepsOf(vmid)
            .anyMatch(one ->
                one.isCommand()
                    || one.operation() instanceof PatchOperation
                    || one.operation() instanceof Operation.Rollback);
  }

  /** A rollback leaves a guest stopped, unless the snapshot has its memory. */
  private static boolean changesPower(Operation.Rollback rollback, ProjectedCluster before) {
    ObservedGuest guest = before.predicted(rollback.vmid());
    return guest != null
        && !before.inventory().cluster().isBefore(CHECKS_POWER)
        && guest.running()
            != Objects.requireNonNullElse(guest.snapshots(), List.<Snapshot>of()).stream()
                .anyMatch(one -> one.name().equals(rollback.name()) && one.withMemory());
  }

  /**
   * Adds privileges that the review needs; without them, Proxmox silently omits objects from lists.
   */
  private static void judging(Step step, ProjectedCluster before, List<RequiredPrivileges> all) {
    if (!concernsNoOther(step.vmid(), before)) {
      all.add(RequiredPrivileges.on("/vms", SEE_GUESTS, "VM.Audit"));
    }
    MemoryEffect memory = MemoryEffect.of(step, before);
    Long bytes = memory.bytes();
    if ((bytes == null || bytes > 0) && !RamRail.isReturn(step, memory, before)) {
      all.add(RequiredPrivileges.on("/nodes/" + memory.node(), SEE_MEMORY, "Sys.Audit"));
    }
    String target = target(step, before);
    if (target == null) {
      return;
    }
    for (Storage storage : before.inventory().storages().values()) {
      if (storage.holdsGuests() && storage.onNode(target)) {
        all.add(
            RequiredPrivileges.on(
                "/storage/" + storage.id(), "see left-over volumes", "Datastore.Audit", SPACE));
      }
    }
  }

  /** Returns the node of a new guest; null if the step doesn't create one. */
  private static @Nullable String target(Step step, ProjectedCluster before) {
    return switch (step.operation()) {
      case Operation.Create _ -> step.node();
      case Operation.Clone clone -> clone.target() == null ? before.node(step) : clone.target();
      default -> null;
    };
  }

  private static void create(Operation.Create create, List<RequiredPrivileges> all) {
    all.add(
        allocate(
            create.vmid(),
            create.parameters().get("pool") instanceof Setting.Value(String pool) ? pool : null));
    if (create.restores()) {
      restore(Setting.values(create.parameters()), all);
    }
    boolean privileged =
        create.parameters().get("unprivileged") instanceof Setting.Value(String text)
            && !BooleanText.isOn(text);
    if (privileged && create.type() == GuestType.LXC) {
      all.add(RequiredPrivileges.on("/", "make a privileged container", "Sys.Modify"));
    }
  }

  /**
   * A restore is planned from the configuration in the backup. Reading that takes VM.Backup on its
   * guest, even with Datastore.Allocate (pve-manager, PVE/API2/VZDump.pm {@code extractconfig}).
   */
  private static void restore(Map<String, String> parameters, List<RequiredPrivileges> all) {
    String backup = parameters.getOrDefault("archive", parameters.getOrDefault("ostemplate", ""));
    Integer owner = BackupName.owner(backup);
    all.add(
        new RequiredPrivileges(
            List.of("/storage/" + backup.replaceFirst(":.*", "")),
            owner == null ? List.of("Datastore.Allocate") : List.of(SPACE, "Datastore.Allocate"),
            "read a backup there"));
    if (owner != null) {
      all.add(RequiredPrivileges.on("/vms/" + owner, "read its backups", "VM.Backup"));
    }
    if (parameters.containsKey("storage")) {
      all.add(RequiredPrivileges.toUse(parameters.get("storage"), "put disks there"));
    }
  }

  /** Adds what the temporary container and the way back need. */
  private static void replaceRoot(
      ContainerImageOperation.ReplaceRoot work, ObservedGuest guest, List<RequiredPrivileges> all) {
    if (guest.byHa() && work.runs()) {
      all.add(
          RequiredPrivileges.on("/", "keep HA from restarting an image that fails", "Sys.Console"));
    }
    GuestConfig config = guest.config();
    if (work.source() == null || config == null) {
      return;
    }
    if (!BooleanText.isOn(config.value("unprivileged"))) {
      all.add(
          RequiredPrivileges.on("/", "unpack an image for a privileged container", "Sys.Modify"));
    }
    String storage =
        GuestDisk.read(GuestType.LXC, "rootfs", config.values().getOrDefault("rootfs", ""))
            .storage();
    if (storage != null) {
      all.add(RequiredPrivileges.toUse(storage, "put a disk there"));
    }
  }

  private static RequiredPrivileges allocate(int vmid, @Nullable String pool) {
    List<String> paths =
        pool == null ? List.of("/vms/" + vmid) : List.of("/vms/" + vmid, "/pool/" + pool);
    return new RequiredPrivileges(paths, List.of("VM.Allocate"), "make the guest");
  }

  private static void clone(
      Operation.Clone clone, ProjectedCluster before, List<RequiredPrivileges> all) {
    all.add(RequiredPrivileges.on("/vms/" + clone.source(), "copy it", "VM.Clone"));
    all.add(allocate(clone.vmid(), clone.pool()));
    var source = before.inventory().guest(clone.source());
    var storages = new TreeSet<String>();
    if (clone.storage() != null) {
      storages.add(clone.storage());
    } else if (source != null && source.config() != null) {
      for (GuestDisk disk : GuestDisk.of(source.config())) {
        String storage = disk.storage();
        if (storage != null) {
          storages.add(storage);
        }
      }
    }
    space(storages, all);
    if (source != null && source.config() != null) {
      source.config().values().forEach((key, value) -> bridge(clone.type(), key, value, all));
    }
  }

  private static void space(SortedSet<String> storages, List<RequiredPrivileges> all) {
    for (String storage : storages) {
      all.add(RequiredPrivileges.toUse(storage, "put disks there"));
    }
  }

  /**
   * Adds the privilege that is needed to connect a cloned guest to a bridge. For other guests, see
   * {@link KeyPrivileges}. Bridges of a node belong to the zone localnetwork.
   */
  private static void bridge(
      GuestType type, String name, String value, List<RequiredPrivileges> all) {
    GuestKey key = GuestKeys.of(type).find(name);
    if (key == null || !key.pattern().equals("net[n]")) {
      return;
    }
    PropertyString parts = PropertyString.parseLeniently(key, value);
    String bridge = parts.get("bridge");
    if (bridge != null) {
      String tag = parts.get("tag");
      String path = "/sdn/zones/localnetwork/" + bridge;
      all.add(
          new RequiredPrivileges(
              List.of(tag == null ? path : path + "/" + tag),
              List.of("SDN.Use"),
              "use the bridge"));
    }
  }

  /** Returns a vnet's zone after the plan; null if it is unknown. */
  private static @Nullable String zone(String vnet, ProjectedCluster before) {
    for (Step step : before.plan().steps()) {
      if (step.operation() instanceof ObjectOperation write
          && write.id().equals(vnet)
          && write.call().path().startsWith("/cluster/sdn/vnets")
          && write.call().parameters().containsKey("zone")) {
        return write.call().parameters().get("zone");
      }
    }
    FirewallState state = before.inventory().firewall();
    return state == null ? null : state.sdn().layout().zoneOf(vnet);
  }
}
