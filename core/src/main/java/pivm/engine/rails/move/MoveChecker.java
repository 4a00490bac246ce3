package pivm.engine.rails.move;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.inventory.HaManager;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.MachineVersion;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.inventory.Processor;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.outage.CpuTypes;
import pivm.engine.model.outage.GuestOutcome.Cause;
import pivm.engine.model.outage.PathCheck;
import pivm.engine.model.outage.StartCheck;
import pivm.engine.model.outage.StartNeeds;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.backup.WayBack;
import pivm.engine.rails.move.MigrationObstacles.MigrationObstacle;
import pivm.engine.rails.space.DiskCopies;
import pivm.engine.rails.space.StorageSpace;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * Decides whether guests can be migrated to a node and can run there. Every route to a migration
 * asks here. Free memory depends on the other moves of a plan, so the memory rail and {@link
 * MoveTargets} keep track of it.
 */
public final class MoveChecker {

  private final Inventory inventory;
  private final HaMoves ha;

  public MoveChecker(Inventory inventory) {
    this(inventory, ObservedGuest::node, false);
  }

  /**
   * @param nodeOf the node that a guest is on after the moves that are already planned
   * @param haMaintenance true if HA knows that the guests have to leave their node
   */
  public MoveChecker(
      Inventory inventory, Function<ObservedGuest, String> nodeOf, boolean haMaintenance) {
    this.inventory = inventory;
    this.ha = new HaMoves(inventory, nodeOf, haMaintenance);
  }

  HaMoves ha() {
    return ha;
  }

  /** Returns the guests that HA keeps on the same node as this one, wherever they are now. */
  public List<ObservedGuest> together(ObservedGuest guest) {
    return ha.together(guest);
  }

  /** Checks a guest as it is now. One whose power state is unknown may be running. */
  public MoveCheck check(ObservedGuest guest, String target) {
    boolean running = guest.power() != PowerState.STOPPED;
    MoveCheck check =
        check(guest, new Operation.Migrate(guest.type(), guest.vmid(), target, running));
    return check.and(
        new StorageSpace(inventory)
            .shortages(
                Stream.concat(
                        DiskCopies.ofMigration(guest, target, inventory).stream(),
                        DiskCopies.ofPartners(check.partners(), target, inventory).stream())
                    .toList()));
  }

  /** Checks a planned migration, which may also change storages. The space rail checks its data. */
  public MoveCheck check(ObservedGuest guest, Operation.Migrate move) {
    String target = move.target();
    MoveCheck own = alone(guest, move);
    List<MigrationObstacle> obstacles = new ArrayList<>(own.obstacles());
    List<String> doubts = new ArrayList<>(own.doubts());
    obstacles.addAll(ha.obstacles(guest, target));
    List<ObservedGuest> partners = ha.partners(guest, target);
    for (ObservedGuest partner : partners) {
      MoveCheck theirs =
          alone(
              partner,
              new Operation.Migrate(
                  partner.type(), partner.vmid(), target, partner.power() != PowerState.STOPPED));
      String lead = "HA moves " + partner.subject() + " with it, and for that guest, ";
      for (MigrationObstacle one : theirs.obstacles()) {
        obstacles.add(new MigrationObstacle("", lead + one.why(), one.remedy()));
      }
      theirs.doubts().forEach(doubt -> doubts.add(lead + doubt));
    }
    HaManager manager = inventory.hosting().ha();
    if (guest.byHa() && manager != null && manager.disarmed()) {
      doubts.add("HA is disarmed, so it moves no guest until it is armed again");
    }
    if (guest.byHa() && !guest.running() && inventory.hosting().lacksHaState()) {
      doubts.add("HA's state can't be read, and HA doesn't move a guest in its error state");
    }
    ha.unseen(guest)
        .forEach(service -> doubts.add("HA moves " + service + " with it, which PIVM can't see"));
    return new MoveCheck(obstacles, doubts, own.ownSnapshots(), partners);
  }

  /**
   * Returns the obstacles for a stopped guest that gets its settings on the target, so that it
   * needn't be able to start there yet.
   */
  public List<MigrationObstacle> ofData(ObservedGuest guest, Operation.Migrate move) {
    var found = new MoveFindings();
    GuestConfig config = Objects.requireNonNull(guest.config());
    found.addAll(MigrationObstacles.obstacles(guest, config, move, inventory));
    GuestConfig there = new StorageChange(move, inventory).after(config);
    new MovedData(guest.withConfig(there), move.target(), inventory).check(false, found);
    // Proxmox checks the mappings of a stopped VM too (qemu-server, src/PVE/QemuMigrate.pm).
    StartCheck.arriving(inventory, guest, StartNeeds.of(there), move.target()).findings().stream()
        .filter(one ->
            guest.type() == GuestType.QEMU
                && one.cause() == Cause.DEVICE
                && one.answer() == StartCheck.Answer.NO)
        .filter(one -> found.obstacles().stream().noneMatch(known -> known.key().equals(one.key())))
        .forEach(one -> found.obstacle(one.key(), one.reason(), one.remedy()));
    return found.obstacles();
  }

  private MoveCheck alone(ObservedGuest guest, Operation.Migrate move) {
    boolean running = move.running();
    String target = move.target();
    GuestConfig config = guest.config();
    if (config == null) {
      return new MoveCheck(
          List.of(), List.of("its configuration could not be read"), List.of(), List.of());
    }
    var found = new MoveFindings();
    found.addAll(MigrationObstacles.obstacles(guest, config, move, inventory));
    var storages = new StorageChange(move, inventory);
    storages.check(guest, config, found);
    GuestConfig there = storages.after(config);
    if (!guest.template()) {
      start(guest, there, running, target, found);
      new MovedCards(inventory, guest.node(), target).check(config, running, found);
    }
    if (running && guest.type() == GuestType.QEMU) {
      processors(config, guest.node(), target, found);
    }
    if (guest.type() == GuestType.QEMU && !guest.template()) {
      machine(guest, config, running, target, found);
    }
    new MovedData(guest.withConfig(there), target, inventory).check(running, found);
    List<String> own = new ArrayList<>();
    List<Snapshot> snapshots = guest.snapshots() == null ? List.of() : guest.snapshots();
    var moved = new MovedSnapshots(guest, running, target, inventory);
    if (guest.snapshots() == null && config.value("parent") != null && moved.anyBlocks()) {
      found.doubt("its snapshots could not be read, and they may prevent the migration");
    }
    // Without a replica on the target, removing snapshots wouldn't help.
    for (Snapshot one : moved.missesReplica() ? List.<Snapshot>of() : moved.blocking(snapshots)) {
      if (OwnSnapshot.isOrScheduled(guest.vmid(), one)) {
        own.add(one.name());
        // Deleting the snapshot makes these unused disks, which Proxmox tries to move too.
        WayBack.onlyIn(one, config).stream()
            .filter(moved::isLocalAndForeign)
            .forEach(disk ->
                found.obstacle(
                    "",
                    "its snapshot "
                        + one.name()
                        + " has "
                        + disk.volume()
                        + ", another owner's volume that only exists on "
                        + guest.node(),
                    "remove the snapshot, and then the unused disk that it leaves: pivm snapshot "
                        + guest.vmid()
                        + " "
                        + one.name()
                        + " --delete"));
      } else {
        found.obstacle(
            "",
            "its snapshot " + one.name() + " uses a volume that only exists on " + guest.node(),
            (moved.onlyWhileRunning(snapshots) ? "shut the VM down, or " : "")
                + "remove it first: pivm snapshot "
                + guest.vmid()
                + " "
                + one.name()
                + " --delete");
      }
    }
    return new MoveCheck(found.obstacles(), found.doubts(), own, List.of());
  }

  private void start(
      ObservedGuest guest, GuestConfig config, boolean running, String target, MoveFindings found) {
    boolean live = running && guest.type() == GuestType.QEMU;
    StartNeeds needs =
        live ? StartNeeds.whileRunning(config) : StartNeeds.of(guest.withConfig(config), inventory);
    if (running) {
      optionalPaths(guest, needs, target, found);
    }
    if (inventory.hosting().paths().rawLines().get(guest.vmid()) instanceof Reading.Unreadable) {
      found.doubt("its raw lines could not be read, and they may name paths of " + guest.node());
    }
    Set<String> refused =
        found.obstacles().stream().map(MigrationObstacle::key).collect(Collectors.toSet());
    for (StartCheck.Finding one : StartCheck.arriving(inventory, guest, needs, target).findings()) {
      if (refused.contains(one.key())) {
        continue;
      }
      if (one.answer() == StartCheck.Answer.NO
          && (running || !isTooLargeHereToo(guest, needs, one))) {
        found.obstacle(one.key(), one.reason(), one.remedy());
      } else if (one.cause() == Cause.DEVICE && running && !one.key().equals(GuestConfig.RAW)) {
        // Proxmox doesn't check a container's devices, so it would stop here and not start there.
        found.obstacle(
            one.key(), one.reason(), "remove it, or stop the guest first and " + one.remedy());
      } else {
        found.doubt(one.reason());
      }
    }
  }

  /** A move takes nothing from a stopped guest that its own node has too few CPUs for. */
  private boolean isTooLargeHereToo(
      ObservedGuest guest, StartNeeds needs, StartCheck.Finding there) {
    return there.cause() == Cause.CPUS
        && StartCheck.arriving(inventory, guest, needs, guest.node()).findings().stream()
            .anyMatch(here -> here.answer() == there.answer() && here.key().equals(there.key()));
  }

  /** The container would start, but without the device or folder that it works with now. */
  private void optionalPaths(
      ObservedGuest guest, StartNeeds needs, String target, MoveFindings found) {
    for (StartNeeds.Item item : needs.items()) {
      if (item.sort() == StartNeeds.Kind.OPTIONAL_PATH
          && new PathCheck(inventory, guest.node()).has(item)
          && new PathCheck(inventory, target).fault(item) != null) {
        found.obstacle(
            item.key(),
            "it would lose " + item.label() + ", which " + target + " lacks",
            "remove that line, or stop the guest first");
      }
    }
  }

  /**
   * Proxmox doesn't compare the CPUs. If the target lacks a feature that the VM uses, the VM
   * crashes after the migration (pve-docs, qm.adoc, "CPU Type").
   */
  private void processors(GuestConfig config, String source, String target, MoveFindings found) {
    Node here = inventory.node(source);
    Node there = inventory.node(target);
    Processor from = here == null ? null : here.processor();
    Processor to = there == null ? null : there.processor();
    String type = CpuTypes.of(config.values());
    if (from == null || to == null) {
      if (CpuTypes.mirrorsHost(type)) {
        found.doubt("the CPUs of " + source + " and " + target + " could not be compared");
      }
    } else if (CpuTypes.mirrorsHost(type) && !to.canReplace(from)) {
      found.obstacle(
          "cpu",
          "it runs with cpu: %s on %s, and %s has another CPU (%s), so a live migration can crash it"
              .formatted(type, from.model(), target, to.model()),
          "stop the VM first, or restart it with a CPU type that both nodes provide, such as "
              + CpuTypes.COMMON);
    } else if (CpuTypes.mirrorsHost(type) && !from.canReplace(to)) {
      found.doubt(
          "it runs with cpu: %s, and %s has CPU features that %s lacks, so it has to be stopped to move back"
              .formatted(type, target, source));
    } else if (to.isNotFrom(from.vendor())) {
      found.doubt(
          "the CPUs of %s and %s are from different vendors, so Proxmox doesn't guarantee a live migration"
              .formatted(source, target));
    }
  }

  /** A VM keeps its machine version until it stops (qemu-server, src/PVE/QemuServer/Machine.pm). */
  private void machine(
      ObservedGuest guest, GuestConfig config, boolean running, String target, MoveFindings found) {
    MachineVersion needed = inventory.hosting().machines().needed(guest.vmid(), config, running);
    MachineVersion newest = inventory.hosting().machines().newest().get(target);
    if (needed != null && newest != null && newest.isBefore(needed)) {
      boolean pinned = MachineVersion.of(config.value("machine")) != null;
      found.obstacle(
          "machine",
          "it uses machine version %s, and the QEMU on %s only goes up to %s"
              .formatted(needed, target, newest),
          "update "
              + target
              + " first, or "
              + (pinned ? "choose an older version" : "stop the VM"));
    }
  }
}
