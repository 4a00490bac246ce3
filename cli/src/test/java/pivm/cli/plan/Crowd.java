package pivm.cli.plan;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.fixture.GitFolder;
import pivm.cli.fixture.Typist;
import pivm.cli.plan.Referee.Caller;
import pivm.cli.plan.Referee.Period;
import pivm.cli.plan.SharedMachine.Ended;
import pivm.cli.plan.SharedMachine.Kill;
import pivm.cli.plan.SharedMachine.Moment;
import pivm.engine.ExitCode;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.api.call.SimResponse;

/**
 * People, timers, commits and assistants that use one cluster at once. Each draws what it does from
 * a seed, and tells the {@link Referee} what that allows.
 *
 * <p>Without git, a person edits the entry of guest 100, an assistant's shell that of 102, and its
 * tools that of 104. Everybody acts on every guest.
 */
final class Crowd {
  private static final String PERSON = "human";
  private static final String TIMER = "timer:pivm-guests";
  private static final String SCRIPT = "timer:nightly";
  private static final String AGENT = "timer:pivm-gitops";
  private static final String SHELL = "assistant:shell";
  private static final String MANIFEST = "compute/guest/proxmox_dsc_state.json";
  private static final Typist.Line YES = new Typist.Line("", "yes");

  private static final Pattern PLAN = Pattern.compile("(?:pivm approve|^Plan) (\\w{6,})");
  private static final Pattern BUSY =
      Pattern.compile("two runs at once|is changing this cluster|waiting for its turn|is locked");

  private final Referee referee;
  private final SharedMachine machine;

  /** Null if the cluster doesn't follow git. */
  private final @Nullable GitFolder git;

  private final Period operating;
  private final Period notObserving;
  private final Period notStopped;
  private final Period restricted;
  private final Period over;
  private final AtomicInteger numbers = new AtomicInteger(512);
  private final List<Ended> ends = new CopyOnWriteArrayList<>();

  /** The least memory that each guest must have in the end. */
  private final Map<Integer, Integer> memory = new ConcurrentHashMap<>();

  /** The writes of each plan that was approved and not cancelled. */
  private final Map<String, List<String>> approvedPlans = new ConcurrentHashMap<>();

  /** The last time that a manual change gave runs a reason to fail. */
  private volatile int disturbed = -1;

  /**
   * The approval of the shell's last edit, which its apply still asks for if a later one is
   * refused.
   */
  private volatile @Nullable Period lastEdit;

  /** Something that an actor does. */
  private interface Deed {
    void act(Random dice) throws Exception;
  }

  Crowd(Referee referee, SharedMachine machine, @Nullable GitFolder git) {
    this.referee = referee;
    this.machine = machine;
    this.git = git;
    operating = referee.new Period();
    notObserving = referee.new Period();
    notStopped = referee.new Period();
    restricted = referee.new Period();
    over = referee.new Period();
  }

  /** Lets each actor do a number of things, then checks what has become of them. */
  void act(long seed, int deeds) throws Exception {
    prepare();
    var dice = new Random(seed);
    List<FutureTask<?>> background =
        Stream.<Deed>of(this::byHand, this::administrator)
            .<FutureTask<?>>map(deed -> meanwhile(deed, new Random(dice.nextLong())))
            .toList();
    List<FutureTask<?>> actors =
        Stream.<Deed>of(this::person, this::timer, this::editor, this::shell, this::tools)
            .<FutureTask<?>>map(deed -> repeated(deed, deeds, new Random(dice.nextLong())))
            .toList();
    try {
      for (FutureTask<?> actor : actors) {
        actor.get();
      }
    } finally {
      over.open();
      referee.note("the quiet phase begins");
    }
    for (FutureTask<?> actor : background) {
      actor.get();
    }
    finish();
  }

  private static <T> FutureTask<T> begin(Callable<T> work) {
    var task = new FutureTask<>(work);
    Thread.ofPlatform().daemon().start(task);
    return task;
  }

  private static FutureTask<?> repeated(Deed deed, int times, Random dice) {
    return begin(() -> {
      for (int i = 0; i < times; i++) {
        // How many numbers a deed draws depends on the other actors.
        deed.act(new Random(dice.nextLong()));
      }
      return true;
    });
  }

  private FutureTask<?> meanwhile(Deed deed, Random dice) {
    return begin(() -> {
      for (referee.await(dice.nextInt(30), over);
          !over.isOpen();
          referee.await(10 + dice.nextInt(30), over)) {
        deed.act(dice);
      }
      return true;
    });
  }

  private static void atOnce(Callable<?> one, Callable<?> other) throws Exception {
    FutureTask<?> first = begin(one);
    other.call();
    first.get();
  }

  private void prepare() throws IOException, InterruptedException {
    notObserving.open();
    notStopped.open();
    SharedMachine.GUESTS.forEach(vmid -> memory.put(vmid, 512));
    if (git == null) {
      SafeFile.write(machine.manifests().resolve(MANIFEST), manifest());
      referee.allowAlways("set 100 swap=512", this::applies);
      referee.allowAlways("set 104 swap=512", this::applies);
      run(PERSON, "plan");
    } else {
      git.write(MANIFEST, manifest());
      git.commit("Begin");
      run(PERSON, "gitops enable " + git.folder() + " --yes");
      machine.forgetAgentsToken();
      run(AGENT, "gitops run --once");
    }
  }

  private String manifest() {
    return SharedMachine.GUESTS.stream()
        .map(vmid ->
            "{\"type\": \"lxc\", \"vmid\": %d, \"template\": \"EXISTING\", \"hostname\": \"ct%d\", \"memory\": %d, \"swap\": 512%s}"
                .formatted(
                    vmid,
                    vmid,
                    memory.get(vmid),
                    git == null || vmid == 102 ? "" : ", \"state\": \"running\""))
        .collect(Collectors.joining(",\n", "[", "]\n"));
  }

  private boolean applies(Caller caller) {
    return caller.is(PERSON, "apply")
        || caller.is(TIMER, "apply")
        || caller.is(AGENT, "gitops run");
  }

  private boolean assistantsMayAct(int since) {
    return notObserving.wasOpenSince(since) && notStopped.wasOpenSince(since);
  }

  private static <T> T oneOf(Random dice, List<T> choices) {
    return choices.get(dice.nextInt(choices.size()));
  }

  private static Kill kill(Random dice) {
    return dice.nextBoolean()
        ? Kill.NEVER
        : new Kill(
            oneOf(
                dice,
                List.of(Moment.AT_CALL, Moment.BEFORE_WRITE, Moment.AFTER_WRITE, Moment.IN_QUEUE)),
            5 + dice.nextInt(25));
  }

  private String snapshot(Random dice) {
    return "snapshot " + oneOf(dice, SharedMachine.GUESTS) + " s" + numbers.incrementAndGet();
  }

  private static String power(Random dice) {
    return oneOf(dice, List.of("start ", "start ", "shutdown ", "reboot "))
        + oneOf(dice, SharedMachine.GUESTS);
  }

  private String action(Random dice) {
    return dice.nextInt(3) == 0 ? snapshot(dice) : power(dice);
  }

  private static String command(String write) {
    return write.startsWith("snapshot") ? write : "guest " + write;
  }

  private static @Nullable String plan(Ended asked) {
    Matcher plan = PLAN.matcher(asked.text());
    return !asked.caller().killed && plan.find() ? plan.group(1) : null;
  }

  private Ended run(String actor, String line) throws IOException {
    return run(actor, line, Kill.NEVER);
  }

  private Ended run(String actor, String line, Kill kill, Typist.Line... typed) throws IOException {
    Ended ended = checked(machine.command(actor, line, kill, typed));
    boolean excused =
        ended.caller().killed
            || disturbed >= ended.caller().number
            || restricted.wasOpenSince(ended.caller().number)
            || line.startsWith("approve");
    Set<ExitCode> failures =
        Set.of(ExitCode.FAILED, ExitCode.WRONG_USAGE, ExitCode.BAD_MANIFEST, ExitCode.UNREACHABLE);
    referee.require(
        excused || !failures.contains(ended.exit()) || ended.says("Not started: "),
        ended.caller() + " has failed without a reason");
    return ended;
  }

  private Ended tool(String name, String arguments, Kill kill)
      throws IOException, InterruptedException {
    return checked(machine.tool(name, arguments, kill));
  }

  private Ended checked(Ended ended) {
    ends.add(ended);
    referee.require(
        ended.caller().killed || !BUSY.matcher(ended.text()).find(),
        ended.caller() + " has failed because of another run");
    return ended;
  }

  /** Runs the command for a write. If it reports success, the write must be made or needless. */
  private Ended ask(String actor, String write, String options, Kill kill, Typist.Line... typed)
      throws IOException {
    Ended ended = run(actor, command(write) + options, kill, typed);
    referee.require(
        !ended.done() || isDone(write, ended),
        ended.caller() + " reports success without: " + write);
    return ended;
  }

  private static boolean isDone(String write, Ended by) {
    return by.caller().wrote.containsAll(Referee.parts(write))
        || by.needless().contains(write.replace("reboot", "shutdown"));
  }

  /** Changes a guest in Proxmox itself. */
  private void byHand(Random dice) {
    String guest = "/nodes/pve-1/lxc/" + oneOf(dice, List.of(100, 104));
    SimRequest request =
        dice.nextInt(4) == 0
            ? SimRequest.of("POST", guest + "/status/stop")
            : SimRequest.of("PUT", guest + "/config").with("swap", "" + numbers.incrementAndGet());
    machine
        .cluster()
        .change(_ -> {
          SimResponse response = machine.cluster().complete(request.root());
          disturbed = referee.now();
          referee.note(
              "by hand: " + request.path() + " " + request.parameters() + " " + response.status());
        });
  }

  /** Changes the assistants' mode, or uses the emergency stop. */
  private void administrator(Random dice) throws IOException, InterruptedException {
    switch (dice.nextInt(5)) {
      case 0, 1 -> allow(operating.isOpen() ? "propose" : "operate");
      case 2 -> {
        restricted.open();
        allow("observe");
        referee.await(12, over);
        allow("propose");
      }
      default -> {
        restricted.open();
        run(PERSON, "assistant stop");
        notStopped.close();
        referee.await(12, over);
        notStopped.open();
        run(PERSON, "assistant resume", Kill.NEVER, YES);
      }
    }
    restricted.close();
  }

  private void allow(String mode) throws IOException {
    if (mode.equals("operate")) {
      operating.open();
    }
    notObserving.open();
    referee.require(run(PERSON, "assistant allow " + mode, Kill.NEVER, YES).done(), "no " + mode);
    if (!mode.equals("operate")) {
      operating.close();
    }
    if (mode.equals("observe")) {
      notObserving.close();
    }
  }

  /** Acts at a terminal, and may leave the question open until a timer has run. */
  private void person(Random dice) throws Exception {
    String write = action(dice);
    boolean applies = git == null && dice.nextInt(4) == 0;
    boolean sits = dice.nextInt(3) == 0;
    boolean agrees = dice.nextInt(5) > 0;
    Period agreed = referee.new Period();
    if (!applies && write.matches("(start|snapshot) .*")) { // Typing these is agreeing to them.
      agreed.open();
    }
    int begun = referee.now();
    referee.allowOnce(
        write, by -> by.is(PERSON, command(write)) && by.number >= begun && agreed.isOpen());
    var answer =
        new Typist.Line(
            "",
            () -> {
              if (sits) {
                tick(Kill.NEVER);
              }
              if (agrees) {
                agreed.open();
              }
              return agrees ? "yes" : "no";
            });
    Typist.Line[] typed =
        agrees ? new Typist.Line[] {answer, YES, YES} : new Typist.Line[] {answer};
    if (applies) {
      run(PERSON, "apply guests", kill(dice), typed);
    } else {
      ask(PERSON, write, "", kill(dice), typed);
    }
    agreed.close();
    if (dice.nextInt(3) == 0) {
      atOnce(() -> resume(Kill.NEVER), () -> resume(kill(dice)));
    }
  }

  private Ended resume(Kill kill) throws IOException {
    Ended ended = run(PERSON, "resume --yes", kill, YES, YES);
    referee.require(!ended.says("follows git"), ended.caller() + " is stuck at a commit's run");
    return ended;
  }

  private void tick(Kill kill) {
    try {
      run(TIMER, git == null ? "apply guests --yes" : "assistant run-scheduled", kill);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private void timer(Random dice) throws Exception {
    if (dice.nextInt(3) > 0) {
      tick(kill(dice));
      return;
    }
    // A script that needs an approval, and then runs twice.
    String write = oneOf(dice, List.of("reboot ", "shutdown ")) + oneOf(dice, SharedMachine.GUESTS);
    String plan = plan(ask(SCRIPT, write, " --yes", Kill.NEVER));
    if (plan != null) {
      referee.allowOnceToAny(write, by -> by.is(SCRIPT, "") || by.is(PERSON, command(write)));
      run(PERSON, "approve " + plan, Kill.NEVER, YES);
      Kill kill = kill(dice);
      atOnce(
          () -> ask(SCRIPT, write, " --yes", kill), () -> ask(SCRIPT, write, " --yes", Kill.NEVER));
    }
  }

  /** Declares more memory for a guest, in a commit or in the manifest. */
  private void editor(Random dice) throws IOException, InterruptedException {
    int vmid = git == null ? 100 : oneOf(dice, SharedMachine.GUESTS);
    int size = numbers.incrementAndGet();
    referee.allowAlways("set " + vmid + " memory=" + size, this::applies);
    memory.put(vmid, size);
    if (git == null) {
      run(PERSON, "guest set 100 memory=" + size);
      run(PERSON, "apply 100 --yes", kill(dice));
    } else {
      git.write(MANIFEST, manifest());
      git.commit("More memory");
      referee.note("commit: " + vmid + " memory=" + size);
      run(AGENT, "gitops run --once", kill(dice));
    }
  }

  /**
   * Approves or declines an assistant's plan, or leaves it. The assistant then tries it twice at
   * once, or while the person withdraws the approval.
   *
   * @return true if the plan was declined or cancelled
   */
  private boolean answer(Random dice, String plan, Period approved, Deed attempt) throws Exception {
    int choice = dice.nextInt(7);
    var refusal = new AtomicReference<Ended>();
    if (choice == 0) {
      refusal.set(run(PERSON, "approve --decline " + plan, Kill.NEVER, YES));
    } else if (choice > 1) {
      approved.open();
      if (!run(PERSON, "approve " + plan, Kill.NEVER, YES).done()) {
        approved.close();
      }
    }
    var first = new Random(dice.nextLong());
    atOnce(
        () -> {
          attempt.act(first);
          return true;
        },
        () -> {
          if (choice == 2) {
            refusal.set(run(PERSON, "approve --withdraw " + plan));
            if (refusal.get().done()) {
              approved.close();
            }
          } else if (choice > 4) {
            attempt.act(dice);
          }
          return true;
        });
    return refusal.get() != null && refusal.get().done();
  }

  private void shell(Random dice) throws Exception {
    Period approved = referee.new Period();
    Period answered = approved;
    Deed attempt;
    var asked = new AtomicReference<Ended>();
    if (git == null && dice.nextInt(3) == 0) {
      int size = numbers.incrementAndGet();
      referee.allowAlways(
          "set 102 memory=" + size,
          by ->
              by.is(PERSON, "apply")
                  || ((by.is(SHELL, "apply") || applies(by))
                      && assistantsMayAct(by.number)
                      && (approved.wasOpenSince(by.number) || operating.wasOpenSince(by.number))));
      if (run(SHELL, "guest set 102 memory=" + size).done()) {
        memory.put(102, size);
        lastEdit = approved;
      }
      answered = Objects.requireNonNullElse(lastEdit, approved);
      attempt = next -> asked.set(run(SHELL, "apply 102 --yes", kill(next)));
    } else {
      String write = action(dice);
      Predicate<Caller> asks = by -> by.is(SHELL, command(write)) && assistantsMayAct(by.turn);
      referee.allowOnce(write, asks.and(_ -> approved.isOpen()));
      // Without a person, each command may act once, unless it stops a guest.
      referee.allowAlways(
          write,
          asks.and(by -> operating.wasOpenSince(by.turn) && write.matches("(start|snapshot) .*")));
      attempt = next -> asked.set(run(SHELL, command(write) + " --yes", kill(next)));
    }
    attempt.act(dice);
    String plan = asked.get().exit() == ExitCode.UNCONFIRMED ? plan(asked.get()) : null;
    if (plan != null) {
      answer(dice, plan, answered, attempt);
    }
  }

  /** Plans an edit, or one or two tasks of which the last may have a start time. */
  private void tools(Random dice) throws Exception {
    int begun = referee.now();
    List<String> writes = new ArrayList<>();
    boolean edits = git == null && dice.nextInt(3) == 0;
    int later = edits ? 0 : dice.nextInt(5);
    boolean due = later == 3 || later == 2;
    String plan;
    int size = numbers.incrementAndGet();
    if (edits) {
      writes.add("set 104 memory=" + size);
      plan =
          plan(
              tool(
                  "plan_change",
                  "{'changes': [{'action': 'change', 'kind': 'guest', 'id': '104', 'set': ['memory="
                      + size
                      + "']}]}",
                  Kill.NEVER));
    } else {
      String first = power(dice);
      String after = dice.nextBoolean() ? task(first, "") : null;
      if (after != null) {
        writes.add(first);
      }
      writes.add(snapshot(dice));
      String at = ", 'at': '" + (due ? SharedMachine.due() : "tomorrow 23:00") + "'";
      plan =
          task(
              writes.getLast(),
              (after == null ? "" : ", 'after': '" + after + "'") + (later > 1 ? at : ""));
    }
    if (plan == null) {
      return;
    }
    if (later == 4) {
      writes.removeLast();
    }
    Period approved = referee.new Period();
    for (String write : writes) {
      Predicate<Caller> allowed =
          by ->
              (by.line.contains(plan) || (due && by.actor.startsWith("timer")))
                  && assistantsMayAct(by.turn)
                  && (approved.isOpen() || (later < 2 && operating.wasOpenSince(begun)));
      referee.allowOnce(write, allowed);
      if (edits) {
        referee.allowAlways(
            write, by -> applies(by) && (approved.isOpen() || operating.wasOpenSince(begun)));
      }
    }
    answer(
        dice,
        plan,
        approved,
        next -> {
          if (tool("apply_plan", "{'plan': '" + plan + "'}", kill(next)).says(plan + ": done")
              && edits) {
            memory.put(104, size);
          }
        });
    if (approved.isOpen() && later != 4) {
      approvedPlans.put(plan, writes);
    }
  }

  private @Nullable String task(String write, String more)
      throws IOException, InterruptedException {
    List<String> words =
        List.of(write.replace("shutdown", "shut_down").replace("reboot", "restart").split(" "));
    String to = words.size() > 2 ? ", 'to': '" + words.getLast() + "'" : "";
    String task =
        "{'task': '"
            + words.getFirst()
            + "', 'targets': ['"
            + words.get(1)
            + "']"
            + to
            + more
            + "}";
    return plan(tool("plan_task", task, Kill.NEVER));
  }

  /** In the end, whatever was asked and approved is done, or is reported as not done. */
  private void finish() throws IOException, InterruptedException {
    resume(Kill.NEVER);
    run(TIMER, "assistant run-scheduled");
    for (var plan : approvedPlans.entrySet()) {
      Ended shown = tool("apply_plan", "{'plan': '" + plan.getKey() + "'}", Kill.NEVER);
      boolean made =
          plan.getValue().stream()
              .allMatch(write -> ends.stream().anyMatch(by -> isDone(write, by)));
      referee.require(
          shown.says(plan.getKey() + ": done") ? made : shown.says("needs: "),
          "plan " + plan.getKey() + " is neither done nor reported as not done");
    }
    if (git == null) {
      // An assistant's edit, and what was declined, only run at a person's terminal.
      run(PERSON, "apply guests --yes", Kill.NEVER, YES);
    } else {
      run(AGENT, "gitops run --once");
    }
    memory.forEach((vmid, size) ->
        referee.require(
            Integer.parseInt(machine.guest(vmid).config().get("memory", "")) >= size,
            "the request for memory=" + size + " of " + vmid + " is lost"));
  }
}
