package pivm.cli.laws;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import pivm.cli.InProcess.Result;
import pivm.engine.ExitCode;

/** Runs an order in some manner, and lets the laws judge it. */
final class Referee {
  private final Scene scene;
  private final List<String> traits;
  private final Tally tally;
  private final List<Breach> breaches = new ArrayList<>();

  private boolean refused;

  Referee(Scene scene, List<String> traits, Tally tally) {
    this.scene = scene;
    this.traits = traits;
    this.tally = tally;
  }

  /** What was broken so far, apart from the known exceptions. */
  List<Breach> breaches() {
    return breaches;
  }

  /** True if the last order was blocked, and has changed nothing. */
  boolean wasRefused() {
    return refused;
  }

  void add(List<Breach> found, String text) {
    found.stream()
        .filter(one -> !Exceptions.cover(one, text, traits, tally))
        .forEach(breaches::add);
  }

  /**
   * @param wasInSync true if the manifests were in sync before the order's edits
   * @return true if PIVM has carried the order out
   */
  boolean run(Order order, Manner manner, Random random, boolean wasInSync) {
    String edited = scene.lastOutput();
    List<String> expectations = order.all("expect").stream().map(scene::fill).toList();
    Run run = judged(order, manner, random);
    refused = run.plan().isBlocked() && run.differences().isEmpty();
    // With git, a command that edits the manifests only makes a proposal.
    if (run.exit() != ExitCode.DONE
        || run.text().contains("Left out:")
        || (scene.followsGit() && !run.plan().exists())) {
      return false;
    }
    Law law =
        manner == Manner.KILLED
            ? Law.WAY_BACK
            : manner == Manner.PASTED ? Law.ADVICE_WORKS : Law.SILENCE_MEANS_FINE;
    add(
        Silence.unmet(scene, expectations, run.after()).stream()
            .map(one -> law.broken("done, but " + one))
            .toList(),
        edited + run.text());
    if (manner == Manner.PASTED) {
      scene.inSync = false;
      return false;
    }
    checkSync(run, order.command().equals("apply") ? !scene.followsGit() || wasInSync : wasInSync);
    if (manner == Manner.UNDONE
        && breaches.isEmpty()
        && !run.differences().isEmpty()
        && !scene.followsGit()) {
      List<String> ids = Words.all("(?m)^Run (\\S+): ", run.text());
      Run undo =
          judged(Order.of(ids.isEmpty() ? "undo" : "undo " + ids.getLast()), Manner.PLAIN, random);
      add(WayBack.judge(run, undo), run.text() + undo.text());
      checkSync(
          undo,
          wasInSync
              && scene.inSync
              && undo.exit() == ExitCode.DONE
              && !undo.text().matches("(?is).*can't be undone.*"));
    }
    return true;
  }

  private void checkSync(Run run, boolean expected) {
    scene.inSync = false;
    if (expected && breaches.isEmpty()) {
      Result second =
          scene.followsGit()
              ? scene.pivm(List.of("plan", "--json"))
              : scene.pivm(List.of("apply", "--json"));
      ShownPlan plan = ShownPlan.in(second);
      scene.inSync = second.exit() == ExitCode.DONE && !plan.hasSteps();
      if (plan.hasWork() || second.exit() == ExitCode.BAD_MANIFEST) {
        add(
            List.of(
                Law.WAY_BACK.broken(
                    "the next apply isn't empty: "
                        + plan.list("steps").stream().map(step -> step.text("id")).toList()
                        + " "
                        + second.exit())),
            run.text());
      }
    }
  }

  private Run judged(Order order, Manner manner, Random random) {
    List<String> command = Words.split(scene.fill(order.command()));
    Run run = attempt(order, command, manner, random);
    if (run.plan().lacksPrivileges() && breaches.isEmpty()) {
      List<Breach> failed = new ArrayList<>();
      if (Advice.grant(scene, run.text(), failed)) {
        Run again = attempt(order, command, manner, random);
        if (again.plan().blocks().equals(run.plan().blocks())) {
          failed.add(
              Law.ADVICE_WORKS.broken(
                  "the printed grant doesn't help: "
                      + run.plan().blocks().getFirst().text("message")));
        }
        run = again;
      }
      add(failed, run.text());
    }
    return run;
  }

  private Run attempt(Order order, List<String> command, Manner manner, Random random) {
    boolean byCommit = order.isApply() && scene.followsGit();
    List<String> planning = byCommit ? List.of("plan", "--json") : with(command, "--json");
    if (manner == Manner.BLIND && !byCommit) {
      add(Silence.withFailedRead(scene, planning, random), "");
    }
    Result asked = byCommit ? scene.atDesk(planning) : scene.pivm(planning);
    ShownPlan plan = ShownPlan.in(asked);
    if (manner == Manner.COMPARED) {
      add(OneVerdict.judge(scene, order, plan), asked.err());
    }
    Dump before = scene.dump();
    var begun = new Run(command, plan, "", asked.exit(), false, before, before);
    Run run =
        byCommit
            ? commit(begun)
            : switch (manner) {
              case TIMER ->
                  order.isApply()
                      ? ended(
                          begun,
                          false,
                          scene.pivm(with(command, "--yes"), "PIVM_ACTOR", "timer:pivm-guests"))
                      : null;
              case IN_TWO -> plan.asks() ? inTwo(begun) : null;
              case PASTED -> plan.passes() ? paste(begun) : null;
              case KILLED ->
                  plan.passes() && scene.testbed instanceof SimulatedTestbed simulated
                      ? kill(begun, simulated, asked, random)
                      : null;
              case PLAIN, COMPARED, BLIND, UNDONE -> null;
            };
    if (run == null) {
      // Once a plan is approved, its text leaves out the questions.
      Result shown = plan.asks() ? scene.pivm(command) : new Result(asked.exit(), "", asked.err());
      run = ended(begun, true, planOf(shown), scene.pivm(confirmed(command, shown)));
    }
    tally.count(run);
    List<Breach> found = new ArrayList<>(WholeStory.judge(run));
    found.addAll(Finished.judge(run));
    found.addAll(
        NotOurs.judge(run, command.contains(scene.vmid()) && !order.isApply() ? scene.vmid() : ""));
    found.addAll(Dangling.judge(run, scene.manifestTexts()));
    found.addAll(WayBack.leftovers(run));
    found.addAll(Advice.judge(scene, run));
    add(found, run.text());
    return run;
  }

  /** The agent applies a commit. What a person would see is the plan at the desk. */
  private Run commit(Run begun) {
    Result shown = scene.atDesk(List.of("plan"));
    scene.commit();
    Run run = ended(begun, false, scene.pivm(List.of("gitops", "run", "--once")));
    if (begun.plan().isBlocked() && !begun.plan().hasSteps() && !run.differences().isEmpty()) {
      add(
          List.of(Law.ONE_VERDICT.broken("a commit isn't blocked by " + begun.plan().blocks())),
          run.text());
    }
    // The agent ends well even if a commit waits.
    boolean applied = begun.plan().passes() && !begun.plan().asks();
    return new Run(
        run.command(),
        run.plan(),
        shown.out() + run.text(),
        applied || run.exit() != ExitCode.DONE ? run.exit() : ExitCode.UNCONFIRMED,
        false,
        run.before(),
        run.after());
  }

  private Run inTwo(Run begun) {
    Result first = scene.pivm(with(begun.command(), "--yes"));
    add(NotOurs.judge(ended(begun, false, first), ""), first.err());
    Result second = scene.pivm(confirmed(begun.command(), first));
    if (second.exit() == ExitCode.UNCONFIRMED && first.err().contains("--confirm")) {
      add(List.of(Law.ADVICE_WORKS.broken("the printed --confirm isn't enough")), second.err());
    }
    return ended(begun, true, first, second);
  }

  private @Nullable Run paste(Run begun) {
    Result shown = scene.pivm(with(begun.command(), "--commands"));
    Script script = Script.in(shown.out());
    if (script == null) {
      return null;
    }
    tally.add("scripts pasted");
    String error = script.paste(scene);
    if (!error.isEmpty()) {
      add(List.of(Law.ADVICE_WORKS.broken("the script fails at " + error)), shown.out());
    }
    return ended(begun, true, planOf(shown));
  }

  private Run kill(Run begun, SimulatedTestbed simulated, Result asked, Random random) {
    Result shown = scene.pivm(begun.command());
    int calls = random.nextInt(1 + 8 * begun.plan().list("steps").size());
    WayBack.Killed killed =
        WayBack.kill(scene, simulated.cluster(), confirmed(begun.command(), asked), calls);
    if (!killed.inTime()) {
      return ended(begun, true, planOf(shown), killed.result());
    }
    tally.add("commands killed");
    scene.testbed.pass(Duration.ofSeconds(random.nextBoolean() ? 0 : 600));
    Result offered = scene.pivm(List.of("resume", "--json"));
    var beyond = ShownPlan.in(offered).destroyed();
    beyond.removeIf(
        vmid -> begun.plan().destroyed().contains(vmid) || !begun.before().has(Dump.GUESTS, vmid));
    if (!beyond.isEmpty()) {
      add(List.of(Law.ADVICE_WORKS.broken("pivm resume would destroy " + beyond)), "");
    }
    Result resumed =
        offered.exit() == ExitCode.DONE
            ? offered
            : scene.pivm(confirmed(List.of("resume"), offered));
    // One resume may have several runs, each with its own questions.
    for (int i = 0; i < 2 && resumed.exit() == ExitCode.UNCONFIRMED; i++) {
      resumed = scene.pivm(confirmed(List.of("resume"), resumed));
    }
    // A command that was killed before its run began has to be repeated.
    if (resumed == offered
        && begun.before().until(scene.dump()).stream()
            .allMatch(one -> one.item().isVolume() && begun.isReplica(one.item()))) {
      resumed = scene.pivm(confirmed(begun.command(), scene.pivm(begun.command())));
    }
    if (resumed.exit() != ExitCode.DONE && !resumed.err().contains("Left out:")) {
      add(
          List.of(
              Law.WAY_BACK.broken(
                  "resume ends as "
                      + resumed.exit()
                      + " "
                      + Words.all(
                          "(?m)(^✗ .*|blocked .*|^error: .*)", resumed.out() + resumed.err()))),
          resumed.out() + resumed.err());
    }
    return ended(begun, true, planOf(shown), resumed);
  }

  private static Result planOf(Result shown) {
    return new Result(
        ExitCode.DONE,
        shown.out(),
        String.join("", Words.all("(?m)^((?:warning|Left out): .*\\n)", shown.err())));
  }

  private Run ended(Run begun, boolean approved, Result... results) {
    // HA acts on its own, a little later.
    scene.testbed.pass(Duration.ofMinutes(1));
    var text = new StringBuilder();
    for (Result result : results) {
      text.append(result.out()).append(result.err());
    }
    return new Run(
        begun.command(),
        begun.plan(),
        text.toString(),
        results[results.length - 1].exit(),
        approved,
        begun.before(),
        scene.dump());
  }

  /** Adds {@code --yes}, and the confirmations that an earlier attempt printed. */
  private static List<String> confirmed(List<String> command, Result asked) {
    List<String> words = with(command, "--yes");
    Words.all("--confirm (\\w+)", asked.err()).stream()
        .distinct()
        .forEach(id -> words.addAll(List.of("--confirm", id)));
    return words;
  }

  private static List<String> with(List<String> command, String option) {
    var words = new ArrayList<>(command);
    words.add(option);
    return words;
  }
}
