package pivm.engine.model.operation;

import java.util.List;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.Fingerprint;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.UndoRemainder;
import pivm.proxmox.ApiCall;
import pivm.proxmox.command.NodeCommand;

/** An operation on a node's network. */
public sealed interface NetworkOperation extends Work {
  ObjectKind KIND =
      new ObjectKind("network", "node network", "network", ObjectKind.CreationVerb.CREATED, true);

  String node();

  @Override
  default ObjectKind kind() {
    return KIND;
  }

  @Override
  default WorkDescription description() {
    var remainder =
        new UndoRemainder(
            "network of " + node(), "it stays as it is", "pivm network rollback " + node());
    return switch (this) {
      case Stage _, Restage _ ->
          WorkDescription.of("writing its network", "network staged").leaves(remainder);
      case Apply _ ->
          WorkDescription.of("applying its network", "network applied")
              .asks(DestructiveAction.Kind.APPLY_NETWORK, "activate the")
              .leaves(remainder);
      case Write write -> WorkDescription.of("writing " + write.what(), "").leaves(remainder);
    };
  }

  @Override
  default List<RequiredPrivileges> privileges(String node, boolean byCommit) {
    return List.of(RequiredPrivileges.on("/nodes/" + node, "change its network", "Sys.Modify"));
  }

  @Override
  default Subject asSubject() {
    return networkOf(node());
  }

  /** Names the whole network of a node. */
  static Subject networkOf(String node) {
    return Subject.worded(Address.network(node, ""), "network of " + node);
  }

  /**
   * Writes the interface configuration as pending changes, without activating them.
   *
   * @param calls the calls, in an order that Proxmox accepts; empty to remove pending changes that
   *     PIVM wrote earlier
   * @param basis fingerprint of the interfaces that the calls are based on
   */
  @JournalName("stage-network")
  record Stage(String node, List<ApiCall> calls, String basis) implements NetworkOperation {
    public Stage {
      calls = List.copyOf(calls);
    }

    @Override
    public List<String> commands(String where) {
      return calls.isEmpty()
          ? List.of("pvesh delete /nodes/" + where + "/network")
          : calls.stream().map(call -> NodeCommand.of(call).printable()).toList();
    }
  }

  /**
   * Writes pending changes that restore the interfaces to their state before the last confirmed
   * change.
   *
   * @param basis fingerprint of the interfaces when the plan was made
   */
  @JournalName("restage-network")
  record Restage(String node, String basis) implements NetworkOperation {
    @Override
    public boolean needsShell() {
      return true;
    }

    @Override
    public List<String> commands(String where) {
      return List.of(
          "cp /var/lib/pivm/network-back/previous /etc/network/interfaces.new   # on " + where);
    }
  }

  /**
   * Activates the pending changes. The changes are reverted automatically unless confirmed in time.
   * The user chooses the time limit and the type of confirmation when approving the change.
   *
   * @param seconds the time allowed for confirming the change
   * @param keep true to confirm automatically once the node answers over a new connection;
   *     otherwise a user confirms
   */
  @JournalName("apply-network")
  record Apply(String node, @Fingerprint.Omitted int seconds, @Fingerprint.Omitted boolean keep)
      implements NetworkOperation {

    @Override
    public boolean needsShell() {
      return true;
    }

    @Override
    public List<String> commands(String where) {
      return List.of("pvesh set /nodes/" + where + "/network");
    }
  }

  /**
   * Writes the DNS servers or the hosts file. The change takes effect immediately.
   *
   * @param what {@code dns} or {@code hosts}
   */
  @JournalName("write-network")
  record Write(String node, String what, ApiCall call) implements NetworkOperation {
    public boolean isOfDns() {
      return what.equals("dns");
    }

    @Override
    public Subject asSubject() {
      return Subject.worded(Address.network(node, what), what + " of " + node);
    }

    @Override
    public List<String> commands(String where) {
      return List.of(NodeCommand.of(call).printable());
    }
  }
}
