package pivm.engine.memory.observed;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.Run;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.StepStatus;

/**
 * What a step of one of PIVM's runs may have done.
 *
 * @param until the time by which it has taken effect
 * @param effects recognizes the differences that it may have caused; a whole object that comes or
 *     goes is the field {@link #EXISTENCE}
 * @param sent the new values of the object that it addresses, if it is known to have succeeded
 */
public record OwnWrite(
    Run run,
    Instant until,
    BiPredicate<ObjectKey, ObservedChange.Field> effects,
    ObjectKey object,
    List<FieldChange> sent,
    List<String> tasks) {
  /** Its values are the guests that the object lists; null while the object doesn't exist. */
  static final String EXISTENCE = "";

  /** How long Proxmox is assumed to go on with a call whose result is unknown. */
  public static final Duration AFTERMATH = Duration.ofMinutes(10);

  /**
   * Returns a run's writes, oldest first.
   *
   * @param active true if a run is in progress
   */
  public static List<OwnWrite> of(Run run, boolean active) {
    Map<String, List<FieldChange>> fields = run.fields();
    Map<String, List<JournalRecord.CallSent>> calls =
        run.calls().stream().collect(Collectors.groupingBy(JournalRecord.CallSent::step));
    List<OwnWrite> writes = new ArrayList<>();
    for (Run.StepRecord step : run.steps()) {
      Operation operation = step.operation();
      JournalRecord.Outcome outcome = step.outcome();
      if (operation == null) {
        continue;
      }
      Instant until =
          outcome != null && !step.is(StepStatus.UNSETTLED)
              ? outcome.at().truncatedTo(ChronoUnit.MILLIS)
              : active && run.ended() == null
                  ? Instant.MAX
                  : run.records().getLast().at().plus(AFTERMATH);
      var effects = OperationEffects.of(operation);
      for (JournalRecord.CallSent call : calls.getOrDefault(step.step(), List.of())) {
        effects = effects.or(OperationEffects.of(call.operation()));
      }
      boolean exact =
          step.done()
              && (operation instanceof Operation.Call || operation instanceof ObjectOperation);
      writes.add(
          new OwnWrite(
              run,
              until,
              effects,
              ObjectKey.of(operation.address()),
              exact ? fields.getOrDefault(step.step(), List.of()) : List.of(),
              step.upids()));
    }
    return writes;
  }
}
