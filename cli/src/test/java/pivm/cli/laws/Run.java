package pivm.cli.laws;

import java.util.List;
import java.util.stream.Stream;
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

  /** True if the text names the guest. */
  boolean shows(String vmid) {
    return Words.has(text, vmid)
        || Words.has(text, before.name(vmid))
        || Words.has(text, after.name(vmid));
  }

  /** Returns the VMID that a volume belongs to; empty for a file. */
  String owner(Dump.Item volume) {
    return (before.items().containsKey(volume) ? before : after).value(volume, "vmid");
  }

  /** Replication copies and deletes replicas by itself. */
  boolean isReplica(Dump.Item volume) {
    return Stream.of(before, after)
        .anyMatch(dump ->
            dump.all("replication-jobs").stream()
                .anyMatch(job ->
                    job.id().startsWith(owner(volume) + "-")
                        && volume.id().endsWith("@" + dump.value(job, "target"))));
  }
}
