package pivm.engine.model.operation;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.operation.WorkDescription.Trait;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.UndoRemainder;
import pivm.proxmox.GuestType;

/**
 * An operation that is part of shutting down or starting a whole cluster. One approval covers all
 * of these operations. The rails for individual guests don't apply, because in a power cut even a
 * guest on hold goes down.
 */
public sealed interface PowerOperation extends Work {
  ObjectKind KIND =
      new ObjectKind("power", "cluster", "cluster_power", ObjectKind.CreationVerb.CREATED, false);

  /** The cluster's name, or the node's name for a standalone node. */
  String cluster();

  @Override
  default ObjectKind kind() {
    return KIND;
  }

  @Override
  default Subject asSubject() {
    return Subject.of(KIND.noun(), cluster());
  }

  @Override
  default @Nullable String permission() {
    return this instanceof BeginShutdown begin && begin.unattended()
        ? "the command says --unattended"
        : null;
  }

  @Override
  default WorkDescription description() {
    return switch (this) {
      case BeginShutdown begin ->
          new WorkDescription(
              begin.disarm() ? "disarming HA" : "noting which guests run",
              "",
              List.of(
                  new DestructiveAction(
                      DestructiveAction.Kind.REBOOT_NODE, "shut down all guests and nodes of")),
              new UndoRemainder(subject(), "it stays shut down", "pivm cluster start"),
              begin.unattended() ? Set.of(Trait.WITHOUT_QUORUM) : Set.of());
      case GuestOff off ->
          switchingOff("shutting down " + off.type().manifestName() + " " + off.guest(), "");
      case NodesOff _ -> switchingOff("powering off its nodes", "shut down");
      case AwaitCeph _ -> doing("waiting for Ceph", "");
      case GuestOn on -> doing("starting " + on.type().manifestName() + " " + on.guest(), "");
      case EndStart _ -> doing("taking back the flags of its shutdown", "started");
    };
  }

  private static WorkDescription switchingOff(String running, String done) {
    return WorkDescription.of(running, done).is(Trait.WITHOUT_QUORUM);
  }

  private static WorkDescription doing(String running, String done) {
    return WorkDescription.of(running, done);
  }

  @Override
  default List<RequiredPrivileges> privileges(String node, boolean byCommit) {
    return switch (this) {
      case BeginShutdown begin -> {
        var needed = flags(begin.disarm(), begin.noout());
        needed.add(RequiredPrivileges.on("/vms", "see all guests", "VM.Audit"));
        needed.add(RequiredPrivileges.on("/", "see the state of HA", "Sys.Audit"));
        needed.add(RequiredPrivileges.on("/vms", "shut guests down", "VM.PowerMgmt"));
        // This privilege is checked now, so that PIVM doesn't begin a shutdown that it can't
        // finish.
        needed.add(RequiredPrivileges.on("/nodes", "power nodes off", "Sys.PowerMgmt"));
        yield needed;
      }
      case GuestOn on ->
          List.of(RequiredPrivileges.on("/vms/" + on.guest(), "start it", "VM.PowerMgmt"));
      case EndStart end -> flags(end.arm(), end.noout());
      case GuestOff _, NodesOff _, AwaitCeph _ -> List.of();
    };
  }

  private static List<RequiredPrivileges> flags(boolean ha, boolean ceph) {
    var needed = new ArrayList<RequiredPrivileges>();
    if (ha) {
      needed.add(RequiredPrivileges.on("/", "disarm and arm HA", "Sys.Console"));
    }
    if (ceph) {
      needed.add(RequiredPrivileges.on("/", "change Ceph's flags", "Sys.Modify"));
    }
    return needed;
  }

  @Override
  default List<String> commands(String node) {
    return switch (this) {
      case BeginShutdown begin -> only(begin.disarm(), "ha-manager crm-command disarm-ha ignore");
      case GuestOff off ->
          List.of(
              off.type().command()
                  + " shutdown "
                  + off.guest()
                  + " --forceStop 1 --timeout "
                  + off.timeoutSeconds());
      case NodesOff off ->
          Stream.concat(
                  only(off.noout(), "ceph osd set noout").stream(),
                  Stream.concat(off.first().stream(), off.last().stream())
                      .map(one -> "pvesh create /nodes/" + one + "/status --command shutdown"))
              .toList();
      case AwaitCeph _ -> List.of();
      case GuestOn on -> List.of(on.type().command() + " start " + on.guest());
      case EndStart end ->
          Stream.concat(
                  only(end.arm(), "ha-manager crm-command arm-ha").stream(),
                  only(end.noout(), "ceph osd unset noout").stream())
              .toList();
    };
  }

  private static List<String> only(boolean needed, String command) {
    return needed ? List.of(command) : List.of();
  }

  /**
   * Records what must be reverted when the cluster is started again, and disarms HA.
   *
   * @param guests the running guests
   * @param nodes the online nodes
   * @param ceph true if the cluster has Ceph
   * @param noout true if Ceph's {@code noout} flag is going to be set
   * @param unattended true if the user approved the shutdown on the command line
   */
  @JournalName("begin-cluster-shutdown")
  record BeginShutdown(
      String cluster,
      List<Integer> guests,
      List<String> nodes,
      boolean disarm,
      boolean ceph,
      boolean noout,
      boolean unattended)
      implements PowerOperation {}

  /** Shuts a guest down, and powers it off if it doesn't stop in time. */
  @JournalName("cluster-guest-off")
  record GuestOff(String cluster, GuestType type, int guest, int timeoutSeconds)
      implements PowerOperation {}

  /**
   * Sets Ceph's {@code noout} flag and powers off the nodes. Both happen in a single step, because
   * there would be no quorum left to start a second step.
   *
   * @param first nodes that are sent the shutdown command at the same time
   * @param last nodes with Ceph's monitors, and then the nodes that PIVM depends on
   * @param ha true if HA has to release its watchdogs first
   */
  @JournalName("power-off-nodes")
  record NodesOff(String cluster, List<String> first, List<String> last, boolean ha, boolean noout)
      implements PowerOperation {}

  /** Waits until all of Ceph's data is available. */
  @JournalName("await-ceph")
  record AwaitCeph(String cluster) implements PowerOperation {}

  /**
   * Starts a guest, unless Proxmox has already started it.
   *
   * @param delay seconds to wait afterwards, from its {@code startup}
   * @param health the health check to wait for afterwards; null if the guest has none, or no other
   *     guest waits for it
   */
  @JournalName("cluster-guest-on")
  record GuestOn(String cluster, GuestType type, int guest, int delay, @Nullable GuestHealth health)
      implements PowerOperation {}

  /**
   * Finishes starting the cluster: re-arms HA and clears Ceph's {@code noout} flag.
   *
   * @param open the guests that remain recorded as still to be started, unless this run has started
   *     them
   */
  @JournalName("end-cluster-start")
  record EndStart(String cluster, boolean arm, boolean noout, List<Integer> open)
      implements PowerOperation {}
}
