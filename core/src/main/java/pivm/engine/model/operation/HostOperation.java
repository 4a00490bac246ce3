package pivm.engine.model.operation;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.operation.WorkDescription.Trait;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.LostSnapshot;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.UndoRemainder;

/** An operation that is part of updating a node. */
public sealed interface HostOperation extends Work {
  ObjectKind KIND =
      new ObjectKind("hosts", "node", "host_updates", ObjectKind.CreationVerb.CREATED, true);

  String node();

  @Override
  default boolean needsShell() {
    return true;
  }

  @Override
  default ObjectKind kind() {
    return KIND;
  }

  @Override
  default WorkDescription description() {
    return switch (this) {
      case Archive _ -> description("saving its settings", List.of(), null, Set.of());
      case Upgrade _ ->
          description(
              "upgrading packages",
              List.of(),
              new UndoRemainder("node " + node(), "its packages stay updated", ""),
              Set.of());
      case Drain drain ->
          description(
              "preparing to empty it",
              switch (drain.mode()) {
                case "shutdown" -> reboots("shut down the guests of");
                case "none" -> List.of();
                default -> LostSnapshot.before(drain.loses(), reboots(emptying(drain)).getFirst());
              },
              null,
              Set.of(Trait.REPEATABLE));
      case Reboot reboot ->
          description(
              "restarting if needed",
              reboots(reboot.always() ? "reboot" : "if required, reboot"),
              null,
              Set.of(Trait.RESTARTS_NODE));
      case Undrain _ ->
          description(
              "preparing for its guests", List.of(), null, Set.of(Trait.REPEATABLE, Trait.PART));
    };
  }

  private static WorkDescription description(
      String running,
      List<DestructiveAction> destroys,
      @Nullable UndoRemainder remainder,
      Set<Trait> traits) {
    return new WorkDescription(running, "updated", destroys, remainder, traits);
  }

  private static String emptying(Drain drain) {
    List<Integer> shutDown = drain.shutDown();
    return shutDown == null
        ? "move the guests away from"
        : "shut down " + CountedNouns.of(shutDown.size(), "guest") + " and empty";
  }

  private static List<DestructiveAction> reboots(String words) {
    return List.of(new DestructiveAction(DestructiveAction.Kind.REBOOT_NODE, words));
  }

  @Override
  default List<RequiredPrivileges> privileges(String node, boolean byCommit) {
    return switch (this) {
      case Archive _, Upgrade _, Undrain _ ->
          byCommit
              ? List.of(
                  RequiredPrivileges.on("/nodes/" + node, "update its packages", "Sys.Modify"))
              : List.of();
      case Drain drain ->
          List.of(
              drain.shutDown() != null || drain.mode().equals("shutdown")
                  ? RequiredPrivileges.on("/vms", "shut down and start guests", "VM.PowerMgmt")
                  : RequiredPrivileges.on("/vms", "move guests", "VM.Migrate", "VM.PowerMgmt"));
      case Reboot _ -> RequiredPrivileges.toRestart(node);
    };
  }

  @Override
  default Subject asSubject() {
    return Subject.node(node());
  }

  /**
   * Backs up {@code /etc}, the cluster's database and the package list to the node's own disk.
   *
   * @param ahead the remaining nodes of the run, starting with this one
   * @param windowed true if it may only start in the maintenance window
   */
  @JournalName("archive-node")
  record Archive(String node, List<String> ahead, boolean windowed) implements HostOperation {
    public Archive {
      ahead = List.copyOf(ahead);
    }

    @Override
    public List<String> commands(String where) {
      return List.of(
          "mkdir -p /var/lib/pivm/archive",
          "tar -C / -czf /var/lib/pivm/archive/etc.tar.gz etc",
          "cp -a /var/lib/pve-cluster /var/lib/pivm/archive");
    }
  }

  /**
   * Upgrades the node's packages.
   *
   * @param securityOnly true to upgrade from security repositories only
   * @param hold packages that aren't upgraded
   * @param minFreeMib free space required on {@code /}; {@code /boot} needs a quarter of that
   * @param timeout time limit in minutes
   */
  @JournalName("upgrade-node")
  record Upgrade(String node, boolean securityOnly, List<String> hold, int minFreeMib, int timeout)
      implements HostOperation {
    public Upgrade {
      hold = List.copyOf(hold);
    }

    @Override
    public List<String> commands(String where) {
      return List.of("apt-get update && apt-get -y " + (securityOnly ? "upgrade" : "dist-upgrade"));
    }
  }

  /**
   * Opens the {@link DrainOperation}s that empty the node, if it has to be restarted.
   *
   * @param mode the word of {@link pivm.engine.model.manifest.HostUpdates.Drain}
   * @param always true if the node restarts in any case
   * @param agreed the manifest setting that approves the action; null if there is none
   * @param timeout the timeout in minutes
   * @param windowed true if it may only start in the maintenance window
   * @param shutDown guests that are shut down instead of moved; null for none
   * @param loses the kept snapshots that the moves delete; null for none
   */
  @JournalName("drain-node")
  record Drain(
      String node,
      String mode,
      boolean always,
      @Nullable String agreed,
      int timeout,
      boolean windowed,
      @Nullable List<Integer> shutDown,
      @Nullable List<LostSnapshot> loses)
      implements HostOperation {
    public Drain {
      loses = LostSnapshot.stored(loses);
      shutDown = shutDown == null || shutDown.isEmpty() ? null : List.copyOf(shutDown);
    }

    /** Returns this operation with further snapshots to delete. */
    public Drain losing(List<LostSnapshot> more) {
      List<LostSnapshot> all =
          loses == null ? more : Stream.concat(loses.stream(), more.stream()).toList();
      return new Drain(node, mode, always, agreed, timeout, windowed, shutDown, all);
    }

    @Override
    public @Nullable String permission() {
      return agreed;
    }

    @Override
    public List<String> commands(String where) {
      return List.of();
    }
  }

  /**
   * Restarts the node if required, and waits until it is online, healthy and part of the quorum.
   *
   * @param always true if it restarts in any case
   * @param agreed the manifest setting that approves the restart; null if there is none
   * @param healthChecks commands to run on the node; it is healthy if they exit with 0
   * @param timeout the timeout in minutes
   * @param windowed true if it may only start in the maintenance window; a drained node restarts in
   *     any case
   */
  @JournalName("reboot-node")
  record Reboot(
      String node,
      boolean always,
      @Nullable String agreed,
      List<String> healthChecks,
      int timeout,
      boolean windowed)
      implements HostOperation {
    public Reboot {
      healthChecks = List.copyOf(healthChecks);
    }

    @Override
    public @Nullable String permission() {
      return agreed;
    }

    @Override
    public List<String> commands(String where) {
      return List.of(
          "pvesh create /nodes/"
              + where
              + "/status --command reboot"
              + (always ? "" : "   # only if required"));
    }
  }

  /**
   * Opens the {@link DrainOperation}s that bring the guests back, once the node is healthy.
   *
   * @param mode the word of {@link pivm.engine.model.manifest.HostUpdates.Drain}
   * @param healthChecks commands to run on the node; it is healthy if they exit with 0
   * @param timeout time limit in minutes
   */
  @JournalName("undrain-node")
  record Undrain(String node, String mode, List<String> healthChecks, int timeout)
      implements HostOperation {
    public Undrain {
      healthChecks = List.copyOf(healthChecks);
    }

    @Override
    public List<String> commands(String where) {
      return mode.equals("ha-maintenance")
          ? List.of("ha-manager crm-command node-maintenance disable " + where)
          : List.of();
    }
  }
}
