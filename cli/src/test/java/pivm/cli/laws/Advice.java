package pivm.cli.laws;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import pivm.cli.InProcess.Result;
import pivm.engine.ExitCode;

/** Law 7: a printed command makes progress, and asks for nothing beyond the request. */
final class Advice {
  private static final String COMMAND =
      "(?m)(?:: |^Next: )pivm ((?:'[^'\\n]*'|[^\\n'])+?)(?=\\.? {2,}|\\.?$|, | \\(|\\)|; |\\. | (?:shows|lists|and|or|to|first|on a node)\\b)";

  /** Commands that need a terminal, or that act on this machine. */
  private static final String ELSEWHERE =
      "(approve|setup|doctor|demo|init|guest console|gitops (run|enable|connect)|kit|secret|help)\\b.*";

  /** Commands that print a plan with {@code --json}, and change nothing without {@code --yes}. */
  private static final String PLANS =
      "(apply|undo|resume|rollback|update|volume delete|network (apply|rollback)|node (reboot|maintenance)|guest (start|stop|shutdown|reboot|restore|recreate|remove|migrate|backup|move-disk))\\b.*";

  private Advice() {}

  /** Tries each command in the run's text, and leaves manifests and stored data as they were. */
  static List<Breach> judge(Scene scene, Run run) {
    List<Breach> breaches = new ArrayList<>();
    String text =
        run.text()
            .replaceAll("(?m)^(error: pivm |Example:|Usage:|.*where the git agent runs).*", "");
    // Some advice is for the time before a run, and some for the time after it.
    boolean over = run.exit() == ExitCode.DONE || run.changedAnything();
    String due = text.replace(over ? "first run: pivm" : "afterwards, run: pivm", "");
    Set<String> commands = new LinkedHashSet<>(Words.all(COMMAND, due));
    commands.removeIf(one ->
        one.matches(ELSEWHERE)
            || one.matches("plan|status|history|guest list")
            // A hold is in the cluster, so this trial couldn't be taken back.
            || one.startsWith("guest release")
            || (one.startsWith("token issue") && run.exit() != ExitCode.DONE)
            || one.replaceAll("'[^']*'", "").matches(".*(\\b[A-Z]{2,}\\b|…).*"));
    if (commands.isEmpty()) {
      return breaches;
    }
    SavedFiles files = scene.save();
    for (String command : commands) {
      boolean plans = command.matches(PLANS);
      var words = new ArrayList<>(Words.split(command));
      words.remove("--yes");
      if (plans && !words.contains("--json")) {
        words.add("--json");
      }
      Result result = scene.pivm(words);
      files.restore();
      String trouble = trouble(run, command, result, plans && isOnlyAdvice(run, command));
      if (!trouble.isEmpty()) {
        breaches.add(Law.ADVICE_WORKS.broken("pivm " + command + " " + trouble));
      }
    }
    return breaches;
  }

  /** True if the text says what to do next, rather than offering a choice. */
  private static boolean isOnlyAdvice(Run run, String command) {
    return run.text().contains("to go back: pivm " + command)
        || run.text().contains("To revert: pivm " + command)
        || run.text().contains("finish it: pivm " + command);
  }

  static String trouble(Run run, String command, Result result, boolean mustPass) {
    if (result.err().contains("already declares this")) {
      return "";
    }
    if (result.exit() == ExitCode.WRONG_USAGE
        || (result.exit() == ExitCode.FAILED && !command.startsWith("gitops status"))) {
      return "ends with: " + result.err().strip().lines().findFirst().orElse("");
    }
    ShownPlan plan = ShownPlan.in(result);
    var beyond = new TreeSet<>(plan.destroyed());
    beyond.removeIf(vmid ->
        run.plan().destroyed().contains(vmid)
            || Words.has(command, vmid)
            || Words.has(command, run.before().name(vmid))
            || !run.before().has(Dump.GUESTS, vmid));
    if (!beyond.isEmpty() && !command.startsWith("apply")) {
      return "would destroy " + beyond;
    }
    if (isIdle(run, command, result)) {
      return "has nothing to do";
    }
    boolean circular =
        plan.isBlocked()
            && !plan.hasSteps()
            && plan.blocks().equals(run.plan().blocks())
            && run.text().contains("Next: pivm " + command + "\n");
    // The other rails refuse it for the state of the cluster, which the user can change.
    boolean impossible =
        result.exit() == ExitCode.BLOCKED
            && plan.blocks().stream().anyMatch(one -> one.text("rail", "").matches("plan|rights"));
    return (mustPass && impossible) || circular
        ? "is blocked: " + plan.blocks().stream().map(one -> one.text("message")).toList()
        : "";
  }

  /** The command that should finish or revert an unfinished request must have work to do. */
  private static boolean isIdle(Run run, String command, Result result) {
    return run.exit() != ExitCode.DONE
        && Stream.of(next(run), wayBack(run)).flatMap(Optional::stream).anyMatch(command::equals)
        && result.exit() == ExitCode.DONE
        && !ShownPlan.in(result).hasSteps();
  }

  /** Returns the run that the text advises to go on with. */
  static Optional<String> next(Run run) {
    return labelled(run, "Next|to go on|finish it");
  }

  /** Returns the first way back that the text offers. */
  static Optional<String> wayBack(Run run) {
    return labelled(run, "[Tt]o go back|To revert");
  }

  private static Optional<String> labelled(Run run, String labels) {
    return Words.all("(?:" + labels + "):? +(pivm .*)", run.text()).stream()
        .flatMap(rest -> Words.all(COMMAND, ": " + rest).stream().limit(1))
        .filter(command -> command.matches(PLANS) || command.contains(" --apply"))
        .findFirst();
  }

  /** Runs the commands that grant missing privileges. Returns false if the text has none. */
  static boolean grant(Scene scene, String text, List<Breach> breaches) {
    var commands =
        new LinkedHashSet<>(
            Words.all(
                "(?m)(pveum (?:role|acl) (?:'[^'\\n]*'|[^\\n';&])+?)(?=\\s*(?:;|&&)|\\.? {2,}|\\.?$|\\. )",
                text));
    List<String> paths = Words.split(String.join(" ", Words.all("for path in ([^;]*); do", text)));
    for (String command :
        commands.stream()
            .flatMap(one ->
                one.contains("$path")
                    ? paths.stream().map(path -> one.replace("$path", path))
                    : Stream.of(one))
            .toList()) {
      String error = scene.asRoot(scene.fill("{first-node}"), Words.split(command));
      if (error.contains("no quorum")) {
        return false;
      }
      // Several plans print the same role, joined with ";".
      if (!error.isEmpty() && !error.contains("already exists")) {
        breaches.add(Law.ADVICE_WORKS.broken(command + " fails: " + error));
      }
    }
    return !commands.isEmpty();
  }
}
