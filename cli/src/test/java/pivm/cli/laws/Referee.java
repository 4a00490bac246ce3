package pivm.cli.laws;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.InProcess.Result;
import pivm.engine.ExitCode;

/** Has an order carried out, and lets the laws judge it. */
final class Referee {
  /**
   * What follows from a start or a health check that the walk has made fail. A way back that is
   * taken at once has a plan and a safety copy of its own.
   */
  private static final String FAILURE =
      "(?s)(a step failed: ✗ \\d+/(start|reboot|migrate|ha|health)|not in the plan's .*(snapshot\\.pre_automation|:backup/)|a plan that passed ended|resume ends as|the script fails at|\\d+"
          + Finished.LEFT_OFF
          + ").*";

  private final Scene scene;
  private final List<String> traits;
  private final Tally tally;
  private final List<Breach> breaches = new ArrayList<>();

  private @Nullable Run refused;
  private @Nullable Run last;

  /** The count of planted failures before the order; null while none may excuse anything. */
  private @Nullable Integer planted;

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
    return refused != null;
  }

  /** The last order's own run, without its undo. */
  @Nullable Run last() {
    return last;
  }

  /** If the last order was blocked, tries whether it had to be. */
  void overrule() {
    if (refused != null
        && breaches.isEmpty()
        && scene.testbed instanceof SimulatedTestbed
        && refused.after().until(scene.dump()).isEmpty()) {
      add(NeedlessRefusal.judge(scene, refused), refused.text());
    }
  }

  private boolean hasMetPlantedFailure() {
    return planted != null && scene.testbed.plantedFailures() > planted;
  }

  void add(List<Breach> found, String text) {
    found.stream()
        .filter(one -> !(hasMetPlantedFailure() && one.what().matches(FAILURE)))
        .filter(one -> !Exceptions.cover(one, text, traits, tally))
        .forEach(breaches::add);
  }

  /**
   * @param wasInSync true if the manifests were in sync before the order's edits
   * @param unedited the manifests before these edits
   * @return true if PIVM has carried the order out, and nothing has reverted it
   */
  boolean run(
      Order order, Manner manner, Random random, boolean wasInSync, Map<String, String> unedited) {
    String edited = scene.lastOutput();
    List<String> expectations = order.all("expect").stream().map(scene::fill).toList();
    Map<String, String> manifests =
        order.isApply() || order.command().startsWith("network apply")
            ? unedited
            : scene.manifestTexts();
    planted = scene.testbed.plantedFailures();
    Map<String, Dump> started = Map.copyOf(scene.started);
    Run run = judged(order, manner, random);
    boolean broken = hasMetPlantedFailure();
    planted = null;
    last = run;
    refused =
        (run.plan().isBlocked() || run.exit() == ExitCode.BAD_MANIFEST) && !run.changedAnything()
            ? run
            : null;
    // With git, a command that edits the manifests only makes a proposal.
    if (run.text().endsWith(Attempt.SCRIPT_FAILED)
        || (scene.followsGit() && !run.plan().exists())) {
      return false;
    }
    if (broken) {
      scene.inSync = false;
      if (manner != Manner.PASTED && breaches.isEmpty()) {
        recover(run, started, manner, random);
      }
      return false;
    }
    boolean done = run.exit() == ExitCode.DONE;
    if (done
        || (run.plan().passes()
            && run.approved()
            && Finished.saysWhatItLeft(run.exit(), run.text()))) {
      expect(expectations, run, manner, edited);
    }
    if (manner == Manner.PASTED) {
      scene.inSync = false;
      return false;
    }
    if (done) {
      checkSync(
          run, order.command().equals("apply") ? !scene.followsGit() || wasInSync : wasInSync);
    }
    if (done && scene.inSync && scene.keeps() && order.command().equals("apply")) {
      checkCaughtUp(run, manner, random);
    }
    if (!breaches.isEmpty() || scene.followsGit()) {
      return done && !manner.undoes();
    }
    if (manner.undoes() && run.changedAnything()) {
      boolean wasApplied = wasInSync && (done ? scene.inSync : run.plan().passes());
      Run undo = undo(run, manner, random);
      if (wasApplied) {
        add(WayBack.manifests(run, undo, manifests, scene.manifestTexts()), undo.text());
      }
      checkSync(undo, wasApplied && undo.exit() == ExitCode.DONE);
    }
    return !(manner == Manner.ADVISED && follow(run, random)) && done && !manner.undoes();
  }

  /** After a person's apply, all is committed, and no failed read finds more to write. */
  private void checkCaughtUp(Run run, Manner manner, Random random) {
    if (manner == Manner.TIMER || manner == Manner.APPROVED) {
      return;
    }
    String left = scene.git("status", "--short", "compute", "cluster", "network", "storage");
    if (!left.isEmpty() && !Words.says(run.text(), "not committed")) {
      add(
          List.of(Law.SILENCE_MEANS_FINE.broken("applied, but not committed: " + left)),
          run.text());
      scene.note(scene.git("diff", "-U1"));
    }
    if (manner == Manner.BLIND) {
      add(
          SeeingLess.withFailedReads(
              scene,
              List.of("apply", "--yes"),
              reads -> random.ints(3, 0, reads.size()).mapToObj(reads::get).toList()),
          "");
    }
  }

  /** Undoes the rows that {@code pivm changes} has for a manual change. */
  void undoObserved(Run change, List<String> rows, Manner manner, Random random) {
    var said = new StringBuilder();
    Run undo = change;
    for (int i = 0; i < rows.size() && !undo.plan().isBlocked(); i++) {
      undo =
          judged(
              Order.of("undo " + rows.get(i)),
              manner == Manner.UNDO_KILLED ? Manner.KILLED : Manner.PLAIN,
              random);
      said.append(undo.text());
    }
    undo = undo.withText(said.toString());
    add(WayBack.judge(change, undo), undo.text());
    checkSync(undo, scene.inSync && undo.exit() == ExitCode.DONE);
  }

  private void expect(List<String> expectations, Run run, Manner manner, String edited) {
    // An earlier request may have left an entry that says absent.
    boolean gone =
        run.plan().destroyed().contains(scene.vmid())
            && !run.after().has(Dump.GUESTS, scene.vmid());
    boolean skipsNetwork =
        run.command().getFirst().equals("apply") && run.text().contains("Next: pivm network");
    List<String> due =
        expectations.stream()
            .filter(one -> !gone || one.startsWith("exists"))
            .filter(one -> !skipsNetwork || !one.startsWith("network "))
            .toList();
    Law law =
        manner.kills()
            ? Law.WAY_BACK
            : manner == Manner.PASTED ? Law.ADVICE_WORKS : Law.SILENCE_MEANS_FINE;
    add(
        Silence.unmet(scene, due, run.after()).stream()
            .map(one -> law.broken("done, but " + one))
            .toList(),
        edited + run.text());
  }

  private Run undo(Run run, Manner manner, Random random) {
    // A plain undo passes over a run that only concerns snapshots or backups.
    boolean plain =
        manner.kills() && !Words.join(run.command()).matches("(snapshot|guest backup) .*");
    Map<String, Dump> started = Map.copyOf(scene.started);
    Run undo =
        judged(
            Order.of(plain ? "undo" : "undo " + scene.lastRun),
            manner == Manner.UNDO_KILLED ? Manner.KILLED : Manner.PLAIN,
            random);
    add(WayBack.judge(run, undo, started), run.text() + undo.text());
    return undo;
  }

  /** A change has kept a guest from starting or from working, and going back cures that. */
  private void recover(Run run, Map<String, Dump> started, Manner manner, Random random) {
    if (WayBack.power(run, run).isEmpty()) {
      // PIVM has gone back by itself.
      add(WayBack.judge(run, run, started), run.text());
      return;
    }
    if (scene.followsGit()) {
      // Its way back is another commit.
      return;
    }
    if (run.exit() == ExitCode.DONE) {
      add(List.of(Law.WAY_BACK.broken("the exit code is 0, but a guest" + Finished.LEFT_OFF)), "");
    }
    Run back =
        manner.undoes()
            ? undo(run, manner, random)
            : Advice.wayBack(run)
                .map(command -> judged(Order.of(command), Manner.PLAIN, random))
                .orElse(run);
    add(WayBack.power(run, back), "");
  }

  /** Carries out what a run advises. Returns false if it advises no other run. */
  private boolean follow(Run run, Random random) {
    Optional<String> next = Advice.next(run);
    String command = next.or(() -> Advice.wayBack(run)).orElse(null);
    if (command == null) {
      return false;
    }
    String options = command.startsWith("network") ? " --confirm-when-reachable" : "";
    Run advised = judged(Order.of(command.replace(" --yes", "") + options), Manner.PLAIN, random);
    scene.inSync = false;
    if (next.isEmpty() && advised.changedAnything()) {
      add(WayBack.power(run, advised), "");
    } else if (Advice.next(advised).equals(Optional.of(command))) {
      add(List.of(Law.ADVICE_WORKS.broken("pivm " + command + " advises itself")), advised.text());
    }
    return true;
  }

  /** A second apply does nothing, except to the objects that an undo has listed. */
  private void checkSync(Run run, boolean expected) {
    scene.inSync = false;
    if (expected && breaches.isEmpty()) {
      Result second = scene.pivm(List.of(scene.followsGit() ? "plan" : "apply", "--json"));
      ShownPlan plan = ShownPlan.in(second);
      scene.inSync =
          second.exit() == ExitCode.DONE
              && !plan.hasSteps()
              && (!scene.keeps() || plan.list("differences").isEmpty());
      String listed = WayBack.listed(run);
      List<String> steps =
          plan.stepIds().stream()
              .filter(id ->
                  Stream.of(id.replaceFirst("/[^/]*$", "").split("/"))
                      .noneMatch(name -> Words.has(listed, name)))
              .toList();
      if ((plan.hasWork() && !steps.isEmpty()) || second.exit() == ExitCode.BAD_MANIFEST) {
        add(
            List.of(
                Law.WAY_BACK.broken("the next apply isn't empty: " + steps + " " + second.exit())),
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
    List<String> planning = byCommit ? List.of("plan", "--json") : Words.with(command, "--json");
    if (command.getFirst().equals("update")) {
      // A VM that is still booting would answer the run, but not the plan before it.
      scene.testbed.pass(Duration.ofMinutes(1));
    }
    if (manner == Manner.BLIND && !byCommit) {
      add(Silence.withFailedRead(scene, planning, random), "");
    }
    scene.lost.requested(Words.join(command));
    boolean adopts = order.isApply() && scene.keeps();
    Map<String, String> texts = scene.manifestTexts();
    Map<String, String> failover = Failover.forecast(scene);
    Result asked = byCommit ? scene.besideAgent(planning) : scene.pivm(planning);
    if (adopts && !texts.equals(scene.manifestTexts())) {
      add(List.of(Law.NOT_OURS_STAYS.broken("a plan has written manifests")), asked.err());
    }
    if (manner == Manner.COMPARED) {
      add(OneVerdict.judge(scene, order, ShownPlan.in(asked)), asked.err());
    }
    int mark = scene.mark();
    List<String> knownCode = RootQuestion.code(scene);
    Run run =
        new Attempt(scene, tally, this::add, command, asked).in(manner, order.isApply(), random);
    tally.count(run);
    if (!Words.all("(?m)^Run (\\S+): ", run.text()).isEmpty()) {
      scene.failed = run.text().contains("\n✗ ");
    }
    List<Breach> found = new ArrayList<>(WholeStory.judge(run));
    // Whoever pastes a script has its commands in place of a question.
    if (manner != Manner.PASTED) {
      String printed = scene.printedSince(mark);
      add(
          RootQuestion.judge(
              run,
              printed,
              "cli".equals(scene.environment().get("PIVM_PROXMOX_VIA")),
              RootQuestion.code(scene).stream().filter(one -> !knownCode.contains(one)).toList()),
          printed);
    }
    found.addAll(Failover.judge(scene, run, failover));
    found.addAll(Finished.judge(run));
    order
        .all("together")
        .forEach(line -> found.addAll(Finished.together(run, scene.vmid(), Words.split(line))));
    found.addAll(
        NotOurs.judge(run, command.contains(scene.vmid()) && !order.isApply() ? scene.vmid() : ""));
    if (scene.hasNewFolder) {
      // An edit may allow a restart as it is applied, and its undo takes that back afterwards.
      found.addAll(Harm.judge(run, texts.toString() + scene.manifestTexts()));
      Harm.disclosed(scene, run.after()).forEach(harm -> found.add(harm.breach()));
    }
    found.addAll(Dangling.judge(run, scene.manifestTexts()));
    found.addAll(WayBack.leftovers(run));
    found.addAll(scene.lost.judge(run, scene));
    if (adopts) {
      found.addAll(SeeingLess.judge(run.after(), texts, scene.manifestTexts()));
      if (manner == Manner.TIMER && !texts.equals(scene.manifestTexts())) {
        found.add(Law.NOT_OURS_STAYS.broken("a timer has written manifests"));
      }
    }
    if (run.exit() == ExitCode.DONE && command.getFirst().equals("network")) {
      scene
          .testbed
          .pendingNetworks()
          .forEach(node ->
              found.add(
                  Law.WAY_BACK.broken("left behind: network changes that are pending on " + node)));
    }
    found.addAll(Advice.judge(scene, run));
    add(found, run.text());
    return run;
  }
}
