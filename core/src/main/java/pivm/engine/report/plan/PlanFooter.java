package pivm.engine.report.plan;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.TreeSet;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.Question;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.backup.BackupPurpose;
import pivm.engine.rails.rule.RightsRail;
import pivm.engine.report.plan.PlanReport.StepLine;
import pivm.engine.report.plan.PlanReport.StepState;

/** The sentences about a plan as a whole, which follow its changes. */
record PlanFooter(PlanReport report) {
  /**
   * @param withIds true to say how a question is answered by its id
   */
  List<String> sentences(boolean withIds) {
    List<String> rest = new ArrayList<>();
    report.confirmations().stream()
        .filter(Question::isAboutWholePlan)
        .forEach(open ->
            rest.add(
                "One approval covers all of them: "
                    + open.action()
                    + (withIds ? ": --confirm " + open.id() : ".")));
    rest.addAll(saved());
    boolean needsRoot =
        !report.coverage().compares()
            && report.verdicts().stream().anyMatch(RightsRail::lacksShell);
    if (!report.grant().isEmpty() && !needsRoot) {
      rest.add("Grant all missing privileges: " + report.grant());
    }
    for (Verdict verdict : report.verdicts()) {
      if ((verdict.rail() == Rail.MANAGERS || RightsRail.losesWayBack(verdict))
          && !report.steps().isEmpty()) {
        rest.add("Note: " + verdict.message());
      }
    }
    return rest;
  }

  /** Counts the guests that can be restored afterwards. */
  private List<String> saved() {
    long snapshots = saved(Operation.TakeSnapshot.class);
    long backups = saved(Operation.Backup.class);
    List<String> saved = new ArrayList<>();
    if (snapshots > 0) {
      saved.add(CountedNouns.of(snapshots, "guest gets", "guests get") + " a snapshot first.");
    }
    var names = new TreeSet<String>();
    var replaced = new TreeSet<Integer>();
    var taken = new HashSet<String>();
    for (StepLine line : report.steps()) {
      if (line.step().operation() instanceof Operation.TakeSnapshot take) {
        taken.add(take.vmid() + "/" + take.name());
      } else if (line.state() != StepState.BLOCKED
          && line.step().operation() instanceof Operation.DeleteSnapshot old
          && OwnSnapshot.isLastingName(old.name())
          && !precedesMove(line.step())
          && !taken.contains(old.vmid() + "/" + old.name())) {
        names.add(old.name());
        replaced.add(old.vmid());
      }
    }
    if (snapshots > 0 && !replaced.isEmpty()) {
      saved.add(
          "This replaces the earlier "
              + String.join(" or ", names)
              + " of "
              + CountedNouns.of(replaced.size(), "guest")
              + ".");
    }
    saved.addAll(removedForMoves());
    if (backups > 0) {
      saved.add(CountedNouns.of(backups, "guest is", "guests are") + " backed up first.");
    }
    return saved;
  }

  private List<String> removedForMoves() {
    var names = new TreeSet<String>();
    var guests = new TreeSet<Integer>();
    for (StepLine line : report.steps()) {
      if (line.state() != StepState.BLOCKED
          && line.step().operation() instanceof Operation.DeleteSnapshot old
          && precedesMove(line.step())) {
        names.add(old.name());
        guests.add(old.vmid());
      }
    }
    return guests.isEmpty()
        ? List.of()
        : List.of(
            "This deletes the snapshot "
                + String.join(" or ", names)
                + " of "
                + CountedNouns.of(guests.size(), "guest")
                + ", since it would prevent the move.");
  }

  private static boolean precedesMove(Step step) {
    return step.operation() instanceof Operation.DeleteSnapshot old
        && OwnSnapshot.isLastingName(old.name())
        && step.id()
            .equals(
                old.vmid() + "/" + OwnSnapshot.removalStep(old.name()) + OwnSnapshot.BEFORE_MOVE);
  }

  private long saved(Class<? extends Operation> how) {
    return report.steps().stream()
        .filter(
            line -> line.state() != StepState.BLOCKED && how.isInstance(line.step().operation()))
        .filter(line -> BackupPurpose.of(line.step().operation()) != BackupPurpose.REQUESTED)
        .filter(line ->
            !(line.step().operation() instanceof Operation.TakeSnapshot take) || !isRequested(take))
        .mapToInt(line -> line.step().vmid())
        .distinct()
        .count();
  }

  /** True if the snapshot is the change itself, rather than a precaution. */
  private boolean isRequested(Operation.TakeSnapshot take) {
    return !report.coverage().compares()
        && report.changes().stream()
            .filter(change -> change.about().address().vmid() == take.vmid())
            .flatMap(change -> change.fields().stream())
            .anyMatch(field -> field.path().equals("snapshot") && take.name().equals(field.to()));
  }
}
