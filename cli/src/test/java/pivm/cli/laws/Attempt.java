package pivm.cli.laws;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import pivm.cli.InProcess.Result;
import pivm.engine.ExitCode;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.api.call.SimResponse;

/** Carries out a command whose plan has been shown, in one of the manners. */
final class Attempt {
  /** Ends the text of a run whose pasted script has stopped half-way. */
  static final String SCRIPT_FAILED = "# the script has failed";

  private static final String TO_KEEP = "(?m)^( *To keep that: pivm import .*\\n)";

  private final Scene scene;
  private final Tally tally;
  private final BiConsumer<List<Breach>, String> report;
  private final List<String> command;
  private final Result asked;
  private ShownPlan plan;
  private final Dump before;

  /**
   * @param report takes the breaches that show on the way, with what PIVM printed
   * @param asked what the command printed with {@code --json}, and without {@code --yes}
   */
  Attempt(
      Scene scene,
      Tally tally,
      BiConsumer<List<Breach>, String> report,
      List<String> command,
      Result asked) {
    this.scene = scene;
    this.tally = tally;
    this.report = report;
    this.command = command;
    this.asked = asked;
    plan = ShownPlan.in(asked);
    before = scene.dump();
  }

  /**
   * @param applies true if it applies the manifests, which a timer or the git agent does too
   */
  Run in(Manner manner, boolean applies, Random random) {
    if (applies && scene.followsGit()) {
      return commit();
    }
    return switch (manner) {
      case TIMER -> applies ? ended(false, byTimer()) : plain();
      case IN_TWO -> plan.asks() ? inTwo() : plain();
      case PASTED -> plan.passes() ? paste() : plain();
      case TYPED -> plan.passes() && scene.testbed instanceof SimulatedTestbed ? typed() : plain();
      case APPROVED ->
          plan.passes() && plan.asks() && scene.testbed instanceof SimulatedTestbed
              ? approved(applies)
              : plain();
      case KILLED, RESUMED_UNDONE ->
          plan.passes()
                  && !scene.failed
                  && !scene.stuck
                  && scene.testbed instanceof SimulatedTestbed simulated
              ? kill(simulated, random)
              : plain();
      case PLAIN, COMPARED, BLIND, UNDONE, UNDO_KILLED, ADVISED -> plain();
    };
  }

  private Run plain() {
    // Once a plan is approved, its text leaves out the questions.
    Result shown = plan.asks() ? scene.pivm(command) : new Result(asked.exit(), "", asked.err());
    return ended(true, planOf(shown), scene.pivm(confirmed(command, shown)));
  }

  /** The agent applies a commit. What a person would see is the plan in its folder. */
  private Run commit() {
    Result shown = scene.besideAgent(List.of("plan"));
    scene.commit();
    List<String> once = List.of("gitops", "run", "--once");
    Result first = scene.pivm(once);
    Run run = ended(false, first);
    if (plan.hasSteps() && run.text().contains("no changes were needed")) {
      // The plan's steps aren't the commit's, so the agent's next comparison has to report them.
      scene.testbed.pass(Duration.ofMinutes(10));
      run = ended(false, first, scene.pivm(once));
    }
    if (plan.isBlocked() && !plan.hasSteps() && run.changedAnything()) {
      report.accept(
          List.of(Law.ONE_VERDICT.broken("a commit isn't blocked by " + plan.blocks())),
          shown.out() + run.text());
    }
    // The agent ends well even if a commit waits.
    boolean applied = plan.passes() && !plan.asks();
    return new Run(
        run.command(),
        run.plan(),
        shown.out() + run.text(),
        applied || run.exit() != ExitCode.DONE ? run.exit() : ExitCode.UNCONFIRMED,
        false,
        run.before(),
        run.after());
  }

  /** Law 1 only gets what the person saw. The other judges also read the plan's unwrapped lines. */
  private Run typed() {
    Result shown = planOf(scene.pivm(command));
    // At a terminal, the run keeps more by itself, so this advice is tried while it is due.
    String keeping = String.join("", Words.all(TO_KEEP, shown.out()));
    report.accept(
        Advice.judge(
            scene, new Run(command, plan, keeping, ExitCode.UNCONFIRMED, false, before, before)),
        shown.out());
    // Only at a terminal does an apply take the networks along, which have their own JSON.
    if (command.equals(List.of("apply"))) {
      ShownPlan networks = ShownPlan.in(scene.aside(List.of("network", "apply", "--json")));
      plan =
          networks.hasSteps() ? new ShownPlan(plan.json().with("networks", networks.json())) : plan;
    }
    Run run = ended(true, scene.atTerminal(command, Person.agreeingTo(plan)));
    String all = shown.out().replaceAll(TO_KEEP, "") + shown.err() + run.text();
    report.accept(WholeStory.judge(run), all);
    return run.withText(all);
  }

  /** A person approves the plan. The timer then applies it, or the command is repeated. */
  private Run approved(boolean applies) {
    Result shown = scene.pivm(command);
    List<String> ids = Words.all("pivm approve (\\w+)", shown.out() + shown.err());
    if (ids.isEmpty()) {
      return plain();
    }
    Result approval = scene.atTerminal(List.of("approve", ids.getFirst()), Person.agreeingTo(plan));
    if (approval.exit() != ExitCode.DONE || (!applies && !before.until(scene.dump()).isEmpty())) {
      return ended(true, planOf(shown), approval);
    }
    return ended(
        true,
        planOf(shown),
        approval,
        applies ? byTimer() : scene.pivm(Words.with(command, "--yes"), "PIVM_ACTOR", "human"));
  }

  /** Only in a folder that has chosen does a timer ask the same as a person's plan. */
  private Result byTimer() {
    return scene.pivm(
        Words.with(command, "--yes"),
        "PIVM_ACTOR",
        "timer:pivm-guests",
        "PIVM_FOLDER_MANUAL_CHANGES",
        scene.keeps() ? "keep" : "revert");
  }

  private Run inTwo() {
    Result first = scene.pivm(Words.with(command, "--yes"));
    report.accept(NotOurs.judge(ended(false, first), ""), first.err());
    Result second = scene.pivm(confirmed(command, first));
    if (second.exit() == ExitCode.UNCONFIRMED && first.err().contains("--confirm")) {
      report.accept(
          List.of(Law.ADVICE_WORKS.broken("the printed --confirm isn't enough")), second.err());
    }
    return ended(true, first, second);
  }

  private Run paste() {
    Result shown = scene.pivm(Words.with(command, "--commands"));
    Script script = Script.in(shown.out());
    if (script == null) {
      return plain();
    }
    tally.add("scripts pasted");
    String error = script.paste(scene);
    if (!error.isEmpty()) {
      report.accept(List.of(Law.ADVICE_WORKS.broken("the script fails at " + error)), shown.out());
      return ended(true, planOf(shown), new Result(ExitCode.DONE, "", SCRIPT_FAILED));
    }
    return ended(true, planOf(shown));
  }

  private Run kill(SimulatedTestbed simulated, Random random) {
    Result shown = scene.pivm(command);
    // A running container's clone goes on with two more plans.
    int steps = plan.toString().contains("clone_to_") ? 12 : plan.list("steps").size();
    int calls = random.nextInt(1 + 8 * steps);
    Result finished = killAt(calls, simulated);
    if (finished != null) {
      return ended(true, planOf(shown), finished);
    }
    tally.add("commands killed");
    scene.kills++;
    scene.testbed.pass(Duration.ofSeconds(random.nextBoolean() ? 0 : 600));
    Result offered = scene.pivm(List.of("resume", "--json"));
    String unsettled =
        String.join("", Words.all("(?m)^(Checked interrupted run .* failed .*\\n)", offered.err()));
    // What is left may need other privileges, such as a snapshot of a guest that is half made.
    if (ShownPlan.in(offered).lacksPrivileges()
        && Advice.grant(scene, scene.pivm(List.of("resume")).out(), new ArrayList<>())) {
      offered = scene.pivm(List.of("resume", "--json"));
    }
    var beyond = ShownPlan.in(offered).destroyed();
    beyond.removeIf(vmid -> plan.destroyed().contains(vmid) || !before.has(Dump.GUESTS, vmid));
    if (!beyond.isEmpty()) {
      report.accept(List.of(Law.ADVICE_WORKS.broken("pivm resume would destroy " + beyond)), "");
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
    if (resumed.equals(offered) && !ended(true, resumed).changedAnything()) {
      resumed = scene.pivm(confirmed(command, scene.pivm(command)));
    }
    if (resumed.exit() != ExitCode.DONE
        && !Finished.saysWhatItLeft(resumed.exit(), resumed.out() + resumed.err())) {
      scene.stuck = true;
      resumed = new Result(resumed.exit(), resumed.out(), unsettled + resumed.err());
      report.accept(
          List.of(
              Law.WAY_BACK.broken(
                  "resume ends as "
                      + resumed.exit()
                      + " "
                      + Words.all(
                          "(?m)(^✗ .*|blocked .*|^error: .*)", resumed.out() + resumed.err()))),
          shown.out() + shown.err() + resumed.out() + resumed.err());
    }
    return ended(true, planOf(shown), resumed);
  }

  /**
   * Runs a command as if it were killed: from some call on, nothing reaches Proxmox or a node's
   * shell, and its files stay as they were then.
   *
   * @param calls how many calls after its first change go through
   * @return what it printed if it ended before that call, and otherwise null
   */
  private @Nullable Result killAt(int calls, SimulatedTestbed simulated) {
    SimulatedCluster cluster = simulated.cluster();
    var files = new AtomicReference<SavedFiles>();
    var passed = new AtomicInteger(-1);
    cluster.intercept((request, answer) -> {
      boolean begun =
          passed.get() >= 0
              || (request.isWrite()
                  && !(request.path() + request.parameters()).contains("pivm-lock"));
      if (begun && files.get() == null && passed.incrementAndGet() == calls) {
        // In this order, the saved journal has each command that a node has got.
        simulated.closeShells();
        files.set(scene.save());
        scene.note("# killed at " + request.method() + " " + request.path());
      }
      return files.get() == null ? answer.apply(request) : SimResponse.empty(401, "killed");
    });
    Result result = scene.pivm(confirmed(command, asked));
    cluster.intercept((request, answer) -> answer.apply(request));
    SavedFiles left = files.get();
    if (left != null) {
      simulated.openShells();
      left.restore();
      // This process lives on, so its lock wouldn't count as abandoned.
      cluster.change(
          state -> state.pools().keySet().removeIf(pool -> pool.matches("pivm-lock(?!-holds).*")));
    }
    return left == null ? result : null;
  }

  private static Result planOf(Result shown) {
    return new Result(
        ExitCode.DONE,
        shown.out(),
        String.join(
            "",
            Words.all(
                "(?m)^((?:warning:|note:|Left out:|Next: pivm network|Only root@pam) .*\\n)",
                shown.err())));
  }

  private Run ended(boolean approved, Result... results) {
    // HA acts on its own, a little later.
    scene.testbed.pass(Duration.ofMinutes(1));
    var text = new StringBuilder();
    for (Result result : results) {
      text.append(result.out()).append(result.err());
    }
    return new Run(
        command,
        plan,
        text.toString(),
        results[results.length - 1].exit(),
        approved,
        before,
        scene.dump());
  }

  /** Adds {@code --yes}, and the confirmations that an earlier attempt printed. */
  private static List<String> confirmed(List<String> command, Result asked) {
    return Words.confirming(Words.with(command, "--yes"), asked.err());
  }
}
