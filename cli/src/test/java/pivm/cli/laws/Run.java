package pivm.cli.laws;

import java.util.List;
import pivm.engine.ExitCode;

/**
 * What the judges know of one command.
 *
 * @param text all that it printed, including its plan
 * @param approved true if a person gave every approval that the plan asked for
 */
record Run(
    List<String> command,
    ShownPlan plan,
    String text,
    ExitCode exit,
    boolean approved,
    Dump before,
    Dump after) {

  List<Dump.Difference> differences() {
    return before.until(after);
  }

  boolean changedAnything() {
    return !differences().stream().allMatch(one -> one.item().isVolume() && isReplica(one.item()));
  }

  /** Returns the lines of the plan that name the guest. */
  String linesAbout(String vmid) {
    return Printed.about(text, vmid, before.name(vmid), after.name(vmid));
  }

  Run withText(String other) {
    return new Run(command, plan, other, exit, approved, before, after);
  }

  /** Returns the VMID that a volume belongs to; empty for a file. */
  String owner(Dump.Item volume) {
    return (before.items().containsKey(volume) ? before : after).value(volume, "vmid");
  }

  /** Replication copies and deletes replicas by itself. */
  boolean isReplica(Dump.Item volume) {
    return before.isReplica(volume, owner(volume)) || after.isReplica(volume, owner(volume));
  }
}
