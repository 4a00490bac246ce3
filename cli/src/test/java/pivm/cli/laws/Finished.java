package pivm.cli.laws;

import java.util.ArrayList;
import java.util.List;
import pivm.engine.ExitCode;

/** Law 2: nothing refuses a step of a plan that passed, and what ran is running afterwards. */
final class Finished {
  /** No exception covers a breach that ends with these words. */
  static final String LEFT_OFF = " ran, and was left off";

  private Finished() {}

  static List<Breach> judge(Run run) {
    List<Breach> breaches = new ArrayList<>();
    List<String> failed = Words.all("(?m)^(✗ .*)", run.text());
    failed.forEach(step -> breaches.add(Law.FINISHED.broken("a step failed: " + step)));

    if (failed.isEmpty()
        && run.plan().passes()
        && (run.approved() || !run.plan().asks())
        && run.exit() != ExitCode.DONE
        && !saysWhatItLeft(run.exit(), run.text())) {
      List<String> reasons =
          Words.all(
              "(?m)(not changed: .*|^error: .*|^\\d+ (?:difference|change).* (?:left|blocked):)",
              run.text());
      breaches.add(
          Law.FINISHED.broken("a plan that passed ended as " + run.exit() + " " + reasons));
    }
    breaches.addAll(leftOff(run));
    run.before().all(Dump.GUESTS).stream()
        .map(Dump.Item::id)
        .filter(vmid -> !run.after().has(Dump.GUESTS, vmid))
        .filter(vmid ->
            run.plan().steps(vmid).matches("(?s).*\\b" + vmid + "/(create|clone|restore)\\b.*"))
        .forEach(
            vmid -> breaches.add(Law.FINISHED.broken(vmid + " was destroyed, and not made again")));
    return breaches;
  }

  static List<Breach> leftOff(Run run) {
    return run.before().processes().keySet().stream()
        .filter(vmid -> run.after().has(Dump.GUESTS, vmid) && !run.after().runs(vmid))
        .filter(vmid -> !isMeantToStop(run, vmid))
        .map(vmid -> Law.FINISHED.broken(vmid + LEFT_OFF))
        .toList();
  }

  /** True if the guest's steps end with it off, or a person was asked about just that. */
  private static boolean isMeantToStop(Run run, String vmid) {
    String steps = run.plan().steps(vmid);
    return steps.matches("(?s).*--state (stopped|disabled).*")
        || (run.plan().hasStep(vmid, "shutdown|stop|rollback|destroy|restore")
            && !steps.matches("(?s).*\\b(?<!no-)(start|restart|reboot)\\b.*"))
        || (run.approved() && isAskedDespiteWarning(run, vmid));
  }

  private static boolean isAskedDespiteWarning(Run run, String vmid) {
    String questions =
        run.plan().questions(vmid) + run.plan().questions(run.before().guest(vmid, "node"));
    return !questions.isEmpty()
        && Words.says(
            run.plan().about(vmid),
            vmid
                + "( \\S+)?( is shut down, and |\",\"topic\":\"start\"[^}]*)(wouldn't|may not) start again");
  }

  /** True if a command only leaves a node's network or reboot to another command, and says so. */
  static boolean saysWhatItLeft(ExitCode exit, String text) {
    return exit == ExitCode.PARTLY_DONE
        && (Words.says(text, "Left out: the (nodes' )?network")
            || text.matches("(?s).*(after|waits for) a reboot.*for a restart\\. Nothing else.*")
            || text.matches("(?s).*for a restart\\.\\s+waits [^\\n]*It waits for a reboot.*"));
  }

  /** The parts of one edit take effect together. */
  static List<Breach> together(Run run, String vmid, List<String> fields) {
    List<String> changed =
        fields.stream()
            .filter(
                field -> !run.before().guest(vmid, field).equals(run.after().guest(vmid, field)))
            .toList();
    return changed.isEmpty() || changed.equals(fields)
        ? List.of()
        : List.of(Law.FINISHED.broken("of " + fields + ", only " + changed + " has changed"));
  }
}
