package pivm.engine.model.plan;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.model.inventory.Subject;

/** An operation that takes a node out of service, or brings it back. */
public sealed interface MaintenanceOperation extends Work {
  ObjectKind KIND =
      new ObjectKind("maintenance", "node", "maintenance", ObjectKind.CreationVerb.CREATED, true);

  /** The names of the operations in journals. These names must never change. */
  Map<String, Class<? extends Record>> JOURNAL_WORDS =
      Map.of("empty-node", Empty.class, "bring-back-node", BringBack.class);

  String node();

  /** Returns the id of the step that empties a node, or returns it to service. */
  static String stepId(String node, boolean returns) {
    return "node/" + node + (returns ? "/bring-back" : "/empty");
  }

  /** True if the operation switches HA's maintenance mode, for which Proxmox has no API call. */
  boolean ha();

  /** True if the operation may change Ceph's flag {@code noout}. */
  boolean ceph();

  /** Returns the containers that have to restart in order to be moved. */
  List<Integer> restarts();

  /** Returns the kept snapshots that the moves delete; null for none. */
  @Nullable List<LostSnapshot> loses();

  @Override
  default int vmid() {
    return 0;
  }

  @Override
  default @Nullable String permission() {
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
   * Marks the node as out of service, and moves or shuts down its guests.
   *
   * @param targets the node to which each guest is to be moved, by VMID
   * @param shutDown guests that are shut down until the node is back
   * @param stay guests that keep running on the node
   * @param parallel the number of guests that move at the same time
   * @param windowed true if it may only start in the maintenance window
   */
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
      @Nullable List<LostSnapshot> loses)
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
          "moving its guests away",
          "taken out of service",
          LostSnapshot.before(loses, new DestructiveAction(DestructiveAction.Kind.SHUTDOWN, words)),
          new UndoRemainder(
              subject(),
              "it stays out of service",
              "pivm node maintenance " + node + " --end",
              node),
          Set.of());
    }

    @Override
    public List<String> commands(String where) {
      List<String> commands = new ArrayList<>();
      if (ceph) {
        commands.add("ceph osd set noout");
      }
      if (!shutDown.isEmpty()) {
        commands.add(
            "pvesh create /nodes/" + node + "/stopall --force-stop 0 --vms " + vmids(shutDown));
      }
      if (ha) {
        commands.add("ha-manager crm-command node-maintenance enable " + node);
      }
      targets.forEach((vmid, target) -> commands.add(migration(node, target, vmid)));
      return commands;
    }
  }

  private static String vmids(List<Integer> vmids) {
    return vmids.stream().map(String::valueOf).collect(Collectors.joining(","));
  }

  private static String migration(String from, String to, String vmid) {
    return "pvesh create /nodes/%s/migrateall --target %s --with-local-disks 1 --vms %s"
        .formatted(from, to, vmid);
  }

  /**
   * Brings back the guests that were moved off the node, and puts the node back into service.
   *
   * @param sources the current node of each guest that returns, by VMID
   * @param start guests that are started again
   * @param parallel the number of guests that move at the same time
   * @param windowed true if it may only start in the maintenance window
   */
  record BringBack(
      String node,
      SortedMap<String, String> sources,
      List<Integer> restarts,
      List<Integer> start,
      boolean ha,
      boolean ceph,
      int parallel,
      boolean windowed,
      @Nullable List<LostSnapshot> loses)
      implements MaintenanceOperation {
    public BringBack {
      loses = LostSnapshot.stored(loses);
      sources = Collections.unmodifiableSortedMap(new TreeMap<>(sources));
      restarts = List.copyOf(restarts);
      start = List.copyOf(start);
    }

    @Override
    public WorkDescription description() {
      return new WorkDescription(
          "taking its guests back",
          "brought back",
          restarts.isEmpty() && loses == null
              ? List.of()
              : LostSnapshot.before(
                  loses,
                  new DestructiveAction(
                      DestructiveAction.Kind.RESTART, restarting(restarts) + "bring back")),
          null,
          Set.of());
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
      if (!start.isEmpty()) {
        commands.add("pvesh create /nodes/" + node + "/startall --force 1 --vms " + vmids(start));
      }
      sources.forEach((vmid, source) -> commands.add(migration(source, node, vmid)));
      return commands;
    }
  }
}
