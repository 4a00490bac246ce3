package pivm.cli.laws;

import java.util.ArrayList;
import java.util.List;
import pivm.engine.ExitCode;

/** Law 2: nothing refuses a step of a plan that passed, and what ran is running afterwards. */
final class Finished {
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
        .filter(vmid -> !run.plan().steps(vmid).contains("--state stopped"))
        .filter(vmid -> !run.plan().about(vmid).contains("it is left stopped, as its entry says"))
        .filter(vmid ->
            run.plan().steps(vmid).matches("(?s).*\\b(?<!no-)(start|restart|reboot|return)\\b.*")
                || run.plan().steps(vmid).isEmpty())
        .map(vmid -> Law.FINISHED.broken(vmid + " ran, and was left off"))
        .toList();
  }

  /** True if a command only leaves a node's network or reboot to another command, and says so. */
  static boolean saysWhatItLeft(ExitCode exit, String text) {
    return exit == ExitCode.PARTLY_DONE
        && (text.contains("Left out:")
            || text.matches("(?s).*after a reboot.*for a restart\\. Nothing else.*")
            || text.matches("(?s).*for a restart\\.\\s+waits [^\\n]*It waits for a reboot.*"));
  }
}
