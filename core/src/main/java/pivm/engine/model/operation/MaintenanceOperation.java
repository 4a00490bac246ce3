package pivm.engine.model.operation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.operation.WorkDescription.Trait;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.Fingerprint;
import pivm.engine.model.plan.LostSnapshot;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.UndoRemainder;
import pivm.proxmox.GuestType;

/** An operation that takes a node out of service, or brings it back. */
public sealed interface MaintenanceOperation extends Work {
  ObjectKind KIND =
      new ObjectKind("maintenance", "node", "maintenance", ObjectKind.CreationVerb.CREATED, true);

  String node();

  /** Returns the id of the step that empties a node, or returns it to service. */
  static String stepId(String node, boolean returns) {
    return "node/" + node + (returns ? "/bring-back" : "/empty");
  }

  /** True if the operation switches HA's maintenance mode, for which Proxmox has no API call. */
  default boolean ha() {
    return false;
  }

  /** True if the operation may change Ceph's flag {@code noout}. */
  default boolean ceph() {
    return false;
  }

  /** Returns the containers that have to restart in order to be moved. */
  default List<Integer> restarts() {
    return List.of();
  }

  /** Returns the kept snapshots that the moves delete; null for none. */
  default @Nullable List<LostSnapshot> loses() {
    return null;
  }

  @Override
  default boolean needsShell() {
    return ha();
  }

  @Override
  default ObjectKind kind() {
    return KIND;
  }

  @Override
  default Subject asSubject() {
    return Subject.node(node());
  }

  @Override
  default List<RequiredPrivileges> privileges(String node, boolean byCommit) {
    List<RequiredPrivileges> all = new ArrayList<>();
    all.add(RequiredPrivileges.on("/vms", "see all guests on the node", "VM.Audit"));
    all.add(RequiredPrivileges.on("/vms", "move guests", "VM.Migrate"));
    all.add(RequiredPrivileges.on("/vms", "shut down and start guests", "VM.PowerMgmt"));
    all.add(RequiredPrivileges.on("/vms", "switch the start at boot", "VM.Config.Options"));
    String pool = "/pool/" + Cluster.MAINTENANCE_POOL + node;
    all.add(RequiredPrivileges.on(pool, "mark the node as out of service", "Pool.Allocate"));
    all.add(RequiredPrivileges.on(pool, "see if the node is out of service", "Pool.Audit"));
    if (ceph()) {
      all.add(RequiredPrivileges.on("/", "switch Ceph's flag noout", "Sys.Modify"));
    }
    if (this instanceof Reboot) {
      all.addAll(RequiredPrivileges.toRestart(node));
    }
    if (ha() && byCommit) {
      all.add(RequiredPrivileges.on("/", "switch HA's maintenance mode", "Sys.Console"));
    }
    return all;
  }

  private static String restarting(List<Integer> restarts) {
    return restarts.isEmpty()
        ? ""
        : "restart " + CountedNouns.of(restarts.size(), "container") + " and ";
  }

  /**
   * Marks the node as out of service, and opens the {@link DrainOperation}s that empty it.
   *
   * @param targets the node to which each guest is to be moved, by VMID
   * @param shutDown guests that are shut down until the node is back
   * @param stay guests that keep running on the node
   * @param parallel the number of guests that move at the same time
   * @param windowed true if it may only start in the maintenance window
   * @param foreseen null if nothing is foreseen
   */
  @JournalName("empty-node")
  record Empty(
      String node,
      @Fingerprint.Omitted String reason,
      @Fingerprint.KeysOnly SortedMap<String, String> targets,
      List<Integer> restarts,
      List<Integer> shutDown,
      List<Integer> stay,
      @Fingerprint.Omitted boolean ha,
      @Fingerprint.Omitted boolean ceph,
      @Fingerprint.Omitted int parallel,
      boolean windowed,
      @Nullable List<LostSnapshot> loses,
      @Fingerprint.Omitted @Nullable Foreseen foreseen)
      implements MaintenanceOperation {
    public Empty {
      loses = LostSnapshot.stored(loses);
      targets = Collections.unmodifiableSortedMap(new TreeMap<>(targets));
      restarts = List.copyOf(restarts);
      shutDown = List.copyOf(shutDown);
      stay = List.copyOf(stay);
    }

    @Override
    public WorkDescription description() {
      String words =
          (shutDown.isEmpty()
                  ? ""
                  : "shut down "
                      + CountedNouns.of(shutDown.size(), "guest")
                      + (restarts.isEmpty() ? " and " : ", "))
              + restarting(restarts)
              + "empty";
      return new WorkDescription(
          "going out of service",
          "taken out of service",
          LostSnapshot.before(loses, new DestructiveAction(DestructiveAction.Kind.SHUTDOWN, words)),
          new UndoRemainder(
              subject(),
              "it stays out of service",
              "pivm node maintenance " + node + " --end",
              node),
          Set.of(Trait.REPEATABLE));
    }

    @Override
    public List<String> commands(String where) {
      List<String> commands = new ArrayList<>();
      if (ceph) {
        commands.add("ceph osd set noout");
      }
      if (foreseen != null) {
        foreseen.snapshots().forEach(one -> commands.add(StepCommand.of(one, node)));
      }
      return commands;
    }
  }

  /**
   * What a drain is expected to do besides its steps. This is only for the equivalent commands: a
   * run decides it when it gets there.
   *
   * @param snapshots PIVM's own snapshots that are in the way of the moves
   * @param autostart the guests that get {@code onboot=0} until the node is back in service
   */
  record Foreseen(List<Operation.DeleteSnapshot> snapshots, List<Guest> autostart) {
    public Foreseen {
      snapshots = List.copyOf(snapshots);
      autostart = List.copyOf(autostart);
    }

    /** A guest on the node. */
    public record Guest(GuestType type, int vmid) {}

    public List<String> autostartCommands(boolean on) {
      return autostart.stream()
          .map(one -> one.type().command() + " set " + one.vmid() + " --onboot " + (on ? 1 : 0))
          .toList();
    }
  }

  /**
   * Opens the {@link DrainOperation}s that bring the guests back and put the node into service.
   *
   * @param sources the current node of each guest that returns, by VMID
   * @param start guests that are started again
   * @param parallel the number of guests that move at the same time
   * @param windowed true if it may only start in the maintenance window
   * @param stayOff guests that were shut down, and that the user has chosen not to start; null for
   *     none
   */
  @JournalName("bring-back-node")
  record BringBack(
      String node,
      SortedMap<String, String> sources,
      List<Integer> restarts,
      List<Integer> start,
      boolean ha,
      boolean ceph,
      int parallel,
      boolean windowed,
      @Nullable List<LostSnapshot> loses,
      @Nullable List<Integer> stayOff)
      implements MaintenanceOperation {
    public BringBack {
      stayOff = stayOff == null || stayOff.isEmpty() ? null : List.copyOf(stayOff);
      loses = LostSnapshot.stored(loses);
      sources = Collections.unmodifiableSortedMap(new TreeMap<>(sources));
      restarts = List.copyOf(restarts);
      start = List.copyOf(start);
    }

    @Override
    public WorkDescription description() {
      return new WorkDescription(
          "preparing for its guests",
          "prepared for its guests",
          restarts.isEmpty() && loses == null
              ? List.of()
              : LostSnapshot.before(
                  loses,
                  new DestructiveAction(
                      DestructiveAction.Kind.RESTART, restarting(restarts) + "bring back")),
          new UndoRemainder(
              subject(),
              "it stays in service, and its guests stay on it",
              "to take it out of service again: pivm node maintenance " + node),
          Set.of(Trait.REPEATABLE, Trait.PART));
    }

    @Override
    public List<String> commands(String where) {
      List<String> commands = new ArrayList<>();
      if (ceph) {
        commands.add("ceph osd unset noout");
      }
      if (ha) {
        commands.add("ha-manager crm-command node-maintenance disable " + node);
      }

      return commands;
    }
  }

  /**
   * Waits until Ceph can do without the node, and records that its maintenance is only for a
   * reboot.
   *
   * @param timeout the time limit in minutes
   */
  @JournalName("prepare-node-reboot")
  record PrepareReboot(String node, int timeout) implements MaintenanceOperation {
    @Override
    public WorkDescription description() {
      return WorkDescription.of("preparing its reboot", "").is(Trait.REPEATABLE);
    }

    @Override
    public List<String> commands(String where) {
      return List.of();
    }
  }

  /**
   * Restarts a node that is empty, and waits until it is back. No manifest can approve this.
   *
   * @param healthChecks commands to run on the node; it is healthy if they exit with 0
   * @param timeout the time limit in minutes
   */
  @JournalName("reboot-empty-node")
  record Reboot(String node, List<String> healthChecks, int timeout)
      implements MaintenanceOperation {
    public Reboot {
      healthChecks = List.copyOf(healthChecks);
    }

    @Override
    public boolean needsShell() {
      return !healthChecks.isEmpty();
    }

    @Override
    public WorkDescription description() {
      return WorkDescription.of("rebooting", "rebooted")
          .asks(DestructiveAction.Kind.REBOOT_NODE, "reboot")
          .leaves(new UndoRemainder(subject(), "it was out of service for a reboot", ""))
          .is(Trait.RESTARTS_NODE);
    }

    @Override
    public List<String> commands(String where) {
      return List.of("pvesh create /nodes/" + node + "/status --command reboot");
    }
  }
}
