package pivm.engine.report.plan;

import java.util.ArrayList;
import java.util.List;
import pivm.engine.model.operation.FileSystemGrowth;
import pivm.engine.model.operation.HealthOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.SetupOperation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.Step;
import pivm.proxmox.GuestType;

/** Writes a plan's notes about an existing guest's health check and file system. */
public final class RunOptionNotes {
  /** Returns the notes for the steps of one change. */
  public static List<String> of(Change change, List<Step> steps) {
    List<String> notes = new ArrayList<>();
    if (change.action() == ChangeAction.CREATE) {
      return notes;
    }
    List<Operation> all = steps.stream().map(Step::operation).toList();
    for (Operation one : all) {
      if (one instanceof HealthOperation check
          && all.stream().noneMatch(SetupOperation.class::isInstance)) {
        notes.add(
            "One by one: the run continues only after checking that "
                + check.health().words()
                + ".");
      }
      if (one instanceof Operation.Resize(var type, int vmid, String disk, _)
          && type == GuestType.QEMU
          && !all.contains(new FileSystemGrowth(vmid, disk))) {
        notes.add("The file system on " + disk + " doesn't grow with the disk.");
      }
    }
    return notes;
  }

  private RunOptionNotes() {}
}
