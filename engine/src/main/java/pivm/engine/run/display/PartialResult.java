package pivm.engine.run.display;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.DiskKeeper;
import pivm.engine.model.operation.DrainOperation;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.HealthOperation;
import pivm.engine.model.operation.MaintenanceOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.operation.WorkDescription;
import pivm.engine.model.plan.RestartSteps;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.run.progress.CreatedBackup;
import pivm.engine.run.progress.StepResult;

/**
 * The last words about an object whose steps were only partly done: what has happened to it, and
 * the one command that leads back.
 *
 * @param done the operations that succeeded
 * @param destroying true if a step has begun to destroy or overwrite the guest
 * @param rollbackFailed true if a rollback has failed, after which a start only restores the power
 * @param backup the backup that the run has made; null for none
 * @param unstarted its VMID if its start has failed; otherwise 0
 */
record PartialResult(
    String name,
    List<Operation> done,
    boolean destroying,
    boolean rollbackFailed,
    @Nullable CreatedBackup backup,
    int unstarted) {

  /** False for operations that only save or test something. */
  static boolean changes(Operation operation) {
    return !(operation instanceof Operation.Backup
        || operation instanceof Operation.TakeSnapshot
        || operation instanceof HealthOperation
        || (operation instanceof DrainOperation part && part.description().done().isEmpty())
        || (operation instanceof Work work && work.has(WorkDescription.Trait.ONLY_TESTS)));
  }

  /**
   * @param results the results of the object's steps
   */
  List<RunSummary.Line> lines(List<StepResult> results) {
    List<RunSummary.Line> lines = new ArrayList<>();
    List<String> facts =
        done.stream()
            .filter(PartialResult::changes)
            .filter(one -> !removesInterim(one) && !isRestart(one))
            .map(this::fact)
            .distinct()
            .toList();
    if (!facts.isEmpty()) {
      lines.add(RunSummary.Line.bad(name, "done so far", String.join(", ", facts)));
    }
    String state = state();
    if (!state.isEmpty()) {
      lines.add(RunSummary.Line.bad(name, "now", state));
    }
    if (!destroying
        && isStopped()
        && results.stream().anyMatch(one -> one.status() == StepStatus.CANCELLED)) {
      lines.add(RunSummary.Line.bad(name, "to go on", "pivm resume"));
    }
    if (isKeeper()) {
      lines.add(
          RunSummary.Line.bad(
              name, "now", "it may hold another guest's data disks, so don't destroy it"));
      return List.copyOf(lines);
    }
    if (!destroying && done.stream().anyMatch(Operation.HandOver.class::isInstance)) {
      // No undo brings a disk back from its keeper.
      RunSummary.Line resume = RunSummary.Line.bad(name, "to go on", "pivm resume");
      return Stream.concat(lines.stream(), Stream.of(resume)).distinct().toList();
    }
    String volume = backup == null ? null : backup.named();
    if (volume != null) {
      lines.add(RunSummary.Line.bad(name, "safety backup", volume));
    }
    String back =
        results.stream().anyMatch(result -> result.status() == StepStatus.UNSETTLED)
            ? ""
            : wayBack(results);
    if (!back.isEmpty()) {
      lines.add(RunSummary.Line.bad(name, "to go back", back));
    }
    return List.copyOf(lines);
  }

  /** True for the stop and the start around a rollback that has failed. */
  private boolean isRestart(Operation operation) {
    return rollbackFailed
        && !isStopped()
        && (operation.stopsGuest() || operation instanceof Operation.Start)
        && !(operation instanceof Operation.Rollback);
  }

  /** True if an operation deletes a snapshot that the same run took before. */
  private boolean removesInterim(Operation operation) {
    return operation instanceof Operation.DeleteSnapshot delete
        && taken(delete) >= 0
        && taken(delete) < done.lastIndexOf(delete);
  }

  private int taken(Operation.DeleteSnapshot delete) {
    return last(
        one -> one instanceof Operation.TakeSnapshot take && take.name().equals(delete.name()));
  }

  private String fact(Operation operation) {
    return switch (operation) {
      case Operation.Create create when create.restores() -> "restored";
      case Operation.DeleteSnapshot delete ->
          (taken(delete) < 0 ? "deleted" : "replaced") + " the snapshot " + delete.name();
      case Operation.DeleteVolume delete -> "deleted the volume " + delete.key();
      case Operation.RemoveBackup remove ->
          (remove.release() ? "unprotected " : "deleted ") + remove.volume();
      case Operation.HandOver disk -> "moved " + disk.disk() + " to guest " + disk.to();
      case Operation.MoveDisk move -> "moved " + move.disk() + " to " + move.storage();
      case Operation.Resize resize -> "enlarged " + resize.disk();
      case Work work when work.description().done().isEmpty() ->
          "finished " + work.description().running();
      default -> ResultText.word(List.of(operation));
    };
  }

  private String state() {
    if (last(Operation::makesGuest) < last(Operation::destroysGuest)) {
      return "it no longer exists";
    }
    if (isRunningAgain()) {
      return "it is running again";
    }
    if (done.stream().anyMatch(this::isRestart)) {
      // Proxmox may have refused before it stopped the guest.
      return "it is running";
    }
    return isStopped() && !destroying ? "it is stopped" : "";
  }

  /** True if the guest was only shut down and started, which leaves nothing to undo. */
  private boolean isRunningAgain() {
    return done.size() == 2
        && done.getFirst().stopsGuest()
        && done.getLast() instanceof Operation.Start;
  }

  private boolean isKeeper() {
    return done.stream().noneMatch(Operation::destroysGuest)
        && done.stream()
            .anyMatch(one ->
                one instanceof Operation.Create create
                    && DiskKeeper.ownerVmid(
                            ProjectedCluster.name(create.type(), create.parameters(), ""))
                        != 0);
  }

  private boolean isStopped() {
    return last(Operation::stopsGuest) > last(Operation.Start.class::isInstance);
  }

  private int last(Predicate<Operation> wanted) {
    int at = done.size() - 1;
    while (at >= 0 && !wanted.test(done.get(at))) {
      at--;
    }
    return at;
  }

  /** Returns the command; empty if there is none. */
  private String wayBack(List<StepResult> results) {
    if (unstarted != 0 && !destroying) {
      return rollbackFailed || done.stream().anyMatch(Operation.Rollback.class::isInstance)
          ? ""
          : "pivm undo " + unstarted;
    }
    List<Operation> calls =
        done.stream()
            .filter(one ->
                one instanceof Operation.Call || one instanceof GuestFileOperation.SetRawLines)
            .toList();
    if (calls.isEmpty()) {
      return "";
    }
    int vmid = calls.getFirst().vmid();
    if (destroying) {
      // The safety backup most likely holds the same device nodes.
      boolean devices =
          results.stream()
              .flatMap(result -> result.log().stream())
              .anyMatch(line -> line.contains("Cannot mknod"));
      return backup == null
          ? ""
          : backup.advice()
              + (isStopped() ? " --start" : "")
              + (devices ? " --ignore-unpack-errors" : "");
    }
    // Undo can't bring back a snapshot, a backup or the data of a rollback.
    List<Operation> undoable =
        calls.stream()
            .filter(PartialResult::changes)
            .filter(one ->
                !(isRestart(one)
                    || one instanceof Operation.DeleteSnapshot
                    || one instanceof Operation.RemoveBackup
                    || one instanceof Operation.Rollback))
            .toList();
    if (undoable.isEmpty()
        || isRunningAgain()
        || results.stream()
            .anyMatch(one -> one.done() && one.step().equals(RestartSteps.startAgainId(vmid)))) {
      return "";
    }
    return undoable.stream().allMatch(Operation::stopsGuest)
        ? "pivm guest start " + vmid
        : "pivm undo " + vmid;
  }

  /** Returns the commands that continue or end a maintenance which was stopped. */
  static List<RunSummary.Line> ofMaintenance(String node, List<Step> steps) {
    String command = "pivm node maintenance " + node;
    List<RunSummary.Line> lines = new ArrayList<>();
    if (!steps.isEmpty() && steps.getFirst().operation() instanceof MaintenanceOperation first) {
      if (first instanceof MaintenanceOperation.Empty) {
        lines.add(RunSummary.Line.bad(node, "to go on", command));
      }
      lines.add(RunSummary.Line.bad(node, "to bring its guests back", command + " --end"));
    }
    return lines;
  }
}
