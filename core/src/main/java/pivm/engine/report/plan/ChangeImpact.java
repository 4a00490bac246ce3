package pivm.engine.report.plan;

import java.util.List;
import java.util.function.Predicate;
import pivm.engine.model.operation.MaintenanceOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.operation.WorkDescription.Trait;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.report.plan.PlanReport.StepLine;
import pivm.proxmox.GuestType;

/**
 * Describes how a change affects the users of a guest or other object, using one word and a symbol.
 */
public enum ChangeImpact {
  DESTROYED(PlanSign.DESTROYS, "destroyed"),
  RECREATED(PlanSign.DESTROYS, "re-created"),
  STOPS(PlanSign.DISTURBS, "stops"),
  RESTARTS(PlanSign.DISTURBS, "restarts"),

  /** The VM stands still while a snapshot is taken or deleted. */
  PAUSES(PlanSign.DISTURBS, "pauses"),
  /** The node keeps running while its guests are moved to other nodes. */
  EMPTIED(PlanSign.DISTURBS, "emptied"),
  /** The node keeps running while its guests are moved back to it. */
  BROUGHT_BACK(PlanSign.DISTURBS, "returns"),
  ROLLED_BACK(PlanSign.DISTURBS, "rolled back"),
  CONVERTED(PlanSign.DISTURBS, "template"),
  WAITS(PlanSign.DISTURBS, "waits"),
  CREATED(PlanSign.ADDS, "created"),
  FETCHED(PlanSign.ADDS, "fetched"),
  REHEARSED(PlanSign.ADDS, "on a copy"),
  STARTS(PlanSign.ADDS, "starts"),
  /** The change is already written, but only takes effect after the guest's next restart. */
  LATER(PlanSign.CHANGES, "at restart"),
  LIVE(PlanSign.CHANGES, "live"),
  CHANGED(PlanSign.CHANGES, "changed"),
  LEFT(PlanSign.UNKNOWN, "left alone");

  private final PlanSign sign;
  private final String word;

  ChangeImpact(PlanSign sign, String word) {
    this.sign = sign;
    this.word = word;
  }

  PlanSign sign() {
    return sign;
  }

  public String word() {
    return word;
  }

  /**
   * The verb phrase that follows one or more names: {@code is destroyed}, {@code restart}.
   *
   * @param several true after more than one name
   */
  String predicate(boolean several) {
    return switch (this) {
      case DESTROYED, RECREATED, CREATED, FETCHED, EMPTIED -> (several ? "are " : "is ") + word;
      case LIVE, CHANGED -> several ? "change" : "changes";
      case STOPS, RESTARTS, PAUSES, WAITS, STARTS, BROUGHT_BACK ->
          several ? word.substring(0, word.length() - 1) : word;
      case REHEARSED, ROLLED_BACK, CONVERTED, LATER, LEFT -> word;
    };
  }

  boolean destroys() {
    return this == DESTROYED || this == RECREATED;
  }

  /**
   * @param steps the steps for the same object
   */
  static ChangeImpact of(Change change, List<StepLine> steps) {
    return switch (change.action()) {
      case DESTROY -> any(steps, Operation::makesGuest) ? RECREATED : DESTROYED;
      case CREATE ->
          switch (change.kind().made()) {
            case CREATED -> CREATED;
            case FETCHED -> FETCHED;
            case REHEARSED -> REHEARSED;
          };
      case START -> STARTS;
      case STOP -> STOPS;
      case RESTART -> RESTARTS;
      case TEMPLATE -> CONVERTED;
      case PENDING -> change.waits() ? WAITS : LEFT;
      case REPORT, GONE -> LEFT;
      case CHANGE, MIGRATE -> changed(change, steps);
    };
  }

  private static ChangeImpact changed(Change change, List<StepLine> steps) {
    if (any(steps, operation -> operation instanceof Operation.Rollback)) {
      return ROLLED_BACK;
    }
    if (any(steps, operation -> operation instanceof MaintenanceOperation.Empty)) {
      return EMPTIED;
    }
    if (any(steps, operation -> operation instanceof MaintenanceOperation.BringBack)) {
      return BROUGHT_BACK;
    }
    if (any(steps, ChangeImpact::restarts) || has(change, ChangeEffect.RESTART)) {
      return RESTARTS;
    }
    if (steps.isEmpty() && change.waits()) {
      return WAITS;
    }
    if (any(steps, operation -> operation instanceof Operation.Shutdown)) {
      return STOPS;
    }
    if (steps.stream().anyMatch(line -> line.step().effect() == ChangeEffect.PAUSE)) {
      return PAUSES;
    }
    if (change.vmid() == null || !has(change, ChangeEffect.LIVE)) {
      return change.waits() ? LATER : CHANGED;
    }
    return LIVE;
  }

  private static boolean any(List<StepLine> steps, Predicate<Operation> predicate) {
    return steps.stream().anyMatch(line -> predicate.test(line.step().operation()));
  }

  private static boolean has(Change change, ChangeEffect effect) {
    return change.fields().stream().anyMatch(field -> field.effect() == effect);
  }

  /** Migrating a running container restarts it; a VM keeps running. */
  private static boolean restarts(Operation operation) {
    return switch (operation) {
      case Operation.Reboot _ -> true;
      case Work work -> work.has(Trait.RESTARTS_NODE);
      case Operation.Migrate move -> move.running() && move.type() == GuestType.LXC;
      default -> false;
    };
  }
}
