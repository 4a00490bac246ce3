package pivm.engine.model.operation;

import java.util.List;
import java.util.Map;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.operation.WorkDescription.Trait;
import pivm.engine.model.plan.Fingerprint;
import pivm.engine.model.plan.ObjectKind;
import pivm.proxmox.GuestType;
import pivm.proxmox.schema.ProxmoxVersion;

/**
 * A part of emptying a node or of bringing its guests back. The step that opens this work carries
 * its approval and its privileges, and the rails for single guests don't apply.
 */
public sealed interface DrainOperation extends Work {

  String node();

  Purpose purpose();

  /** Why the node is emptied. */
  enum Purpose {
    MAINTENANCE,
    UPDATE,
    /** An update that only empties the node if it turns out to need a restart. */
    UPDATE_IF_NEEDED
  }

  @Override
  default ObjectKind kind() {
    return purpose() == Purpose.MAINTENANCE ? MaintenanceOperation.KIND : HostOperation.KIND;
  }

  @Override
  default Subject asSubject() {
    return Subject.node(node());
  }

  @Override
  default List<RequiredPrivileges> privileges(String node, boolean byCommit) {
    return List.of();
  }

  private static WorkDescription describe(Purpose purpose, String running, String done) {
    boolean unsure = purpose == Purpose.UPDATE_IF_NEEDED;
    return WorkDescription.of(running + (unsure ? " if needed" : ""), unsure ? "" : done)
        .is(Trait.PART, Trait.REPEATABLE);
  }

  /** What happens to a guest. */
  enum Action {
    LEAVE("leave", "moving away", "moved away"),
    /** HA's maintenance mode moves the guest. */
    LEAVE_BY_HA("leave", "being moved away by HA", "moved away"),
    SHUT_DOWN("shutdown", "shutting down", "shut down"),
    RETURN("return", "moving back", "moved back"),
    START("start", "starting again", "started again");

    private final String step;
    private final String running;
    private final String done;

    Action(String step, String running, String done) {
      this.step = step;
      this.running = running;
      this.done = done;
    }

    /** True if the action helps to empty the node. */
    public boolean empties() {
      return this != RETURN && this != START;
    }
  }

  /**
   * Moves, shuts down or starts one guest.
   *
   * @param other the planned target of a guest that leaves, or the node that it returns from; empty
   *     if unknown. The step chooses another target if this one has filled up
   * @param restarts true if the guest is a container that restarts in order to move
   */
  @JournalName("drain-guest")
  record OfGuest(
      String node,
      Purpose purpose,
      Action action,
      GuestType type,
      int guest,
      @Fingerprint.Omitted String name,
      @Fingerprint.Omitted String other,
      boolean restarts)
      implements DrainOperation {

    public String stepId() {
      return guest + "/" + action.step + "-" + node;
    }

    /** True if the guest's services stop. */
    public boolean interrupts() {
      return restarts || action == Action.SHUT_DOWN;
    }

    public Subject guestSubject() {
      return Subject.guest(type, guest, name);
    }

    @Override
    public Address address() {
      return Address.guest(guest);
    }

    /** A role on the guest or its pool replaces the one that the opening step asks for on /vms. */
    @Override
    public List<RequiredPrivileges> privileges(String node, boolean byCommit) {
      return switch (action) {
        case LEAVE, RETURN -> List.of(RequiredPrivileges.toMove(guest));
        case SHUT_DOWN, START -> List.of(RequiredPrivileges.toSwitch(guest));
        case LEAVE_BY_HA -> List.of();
      };
    }

    @Override
    public WorkDescription description() {
      return describe(purpose, action.running, action.done);
    }

    @Override
    public List<String> commands(String where) {
      return List.of(command(Map.of()));
    }

    String command(Map<String, ProxmoxVersion> versions) {
      String elsewhere = other.isEmpty() ? "NODE" : other;
      boolean running = restarts || type == GuestType.QEMU;
      return switch (action) {
        case LEAVE ->
            StepCommand.of(new Operation.Migrate(type, guest, elsewhere, running), node, versions);
        case LEAVE_BY_HA ->
            "while [ -e /etc/pve/nodes/%s/%s/%d.conf ]; do sleep 5; done"
                .formatted(node, type == GuestType.QEMU ? "qemu-server" : "lxc", guest);
        case SHUT_DOWN -> type.command() + " shutdown " + guest;
        case RETURN ->
            StepCommand.of(new Operation.Migrate(type, guest, node, running), elsewhere, versions);
        case START -> type.command() + " start " + guest;
      };
    }
  }

  /** The steps for the node that come between those for its guests. */
  enum Stage {
    HA_MAINTENANCE("ha-maintenance"),
    /** Checks that the node is empty, and reports the guests that didn't leave. */
    EMPTIED("emptied"),
    /** Checks that the guests are back, and closes the record of the drain. */
    RETURNED("returned");

    private final String step;

    Stage(String step) {
      this.step = step;
    }
  }

  @JournalName("drain-stage")
  record OfNode(String node, Purpose purpose, Stage stage) implements DrainOperation {

    public String stepId() {
      return "node/" + node + "/" + stage.step;
    }

    @Override
    public WorkDescription description() {
      return switch (stage) {
        case HA_MAINTENANCE -> describe(purpose, "entering HA's maintenance mode", "");
        case EMPTIED -> describe(purpose, "checking that it is empty", "");
        case RETURNED ->
            describe(
                purpose,
                "checking that its guests are back",
                purpose == Purpose.MAINTENANCE ? "brought back" : "");
      };
    }

    @Override
    public List<String> commands(String where) {
      return stage == Stage.HA_MAINTENANCE
          ? List.of("ha-manager crm-command node-maintenance enable " + node)
          : List.of();
    }
  }
}
