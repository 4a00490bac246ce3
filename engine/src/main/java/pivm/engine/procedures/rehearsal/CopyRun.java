package pivm.engine.procedures.rehearsal;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.restore.GuestCopy;
import pivm.engine.model.backup.RehearsalResult;
import pivm.engine.model.backup.RehearsedCopy;
import pivm.engine.model.identity.GuestIdentity;
import pivm.engine.model.identity.GuestTasks;
import pivm.engine.model.identity.SameGuest;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.RehearsalOperation;
import pivm.engine.observe.ConfigReading;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.SavedConfig;
import pivm.engine.report.PrintableText;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.workers.guestfile.RawLineWriter;
import pivm.engine.run.workers.health.HealthDiagnosis;
import pivm.engine.text.SpelledNumbers;
import pivm.engine.text.SpelledTime;
import pivm.proxmox.GuestType;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.command.WriteAccess;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.tasklog.TaskFailure;

/** Restores, starts and checks the copy of one guest. */
final class CopyRun {

  private static final int MOST_LINES = 12;
  private static final int LONGEST_LINE = 200;

  /**
   * Thrown if a rehearsal ends without showing whether the backup works. No result is recorded in
   * that case.
   */
  static final class NotTried extends Exception {
    private static final long serialVersionUID = 1L;

    NotTried(String reason) {
      super(reason);
    }
  }

  private final NodeShell shell;
  private final WorkContext context;
  private final CopyNetwork network;
  private final RehearsalOperation.Member member;
  private final GuestLocation copy;
  private Duration restoring = Duration.ZERO;
  private Duration starting = Duration.ZERO;
  private List<String> lacking = List.of();
  private @Nullable GuestCopy guestCopy;
  private RehearsedCopy.CopyPhase phase = RehearsedCopy.CopyPhase.NEEDS;

  /** The original guest; null if it no longer exists or its node is offline. */
  private final @Nullable ObservedGuest original;

  CopyRun(
      NodeShell shell,
      WorkContext context,
      CopyNetwork network,
      RehearsalOperation.Member member,
      String node) {
    this.shell = shell;
    this.context = context;
    this.network = network;
    this.member = member;
    this.original = context.observer().guest(member.vmid());
    this.copy = new GuestLocation(member.type(), member.copy(), node);
  }

  /** Runs the rehearsal. Doesn't remove the copy, even after a failure. */
  RehearsalResult run(RehearsalCapacity room, @Nullable String storage)
      throws NotTried, IOException, InterruptedException {
    if (original == null || original.type() != member.type() || original.config() == null) {
      throw new NotTried("it no longer exists, or its configuration can't be read");
    }
    phase = RehearsedCopy.CopyPhase.RESTORE;
    GuestConfig saved;
    try {
      saved = SavedConfig.read(context.proxmox(), member.backup(), member.type(), copy.node());
    } catch (ProxmoxException.Refused | ProxmoxException.TaskFailed unreadable) {
      return failed(
          "its backup can't be read", String.valueOf(unreadable.getMessage()).lines().toList());
    }
    if (saved == null) {
      return failed("its backup doesn't contain a guest configuration", List.of());
    }
    String former = ofFormerGuest(saved, original);
    if (former != null) {
      throw new NotTried(former + "; create a new backup: pivm guest backup " + member.vmid());
    }
    guestCopy = new GuestCopy(EmptyMounts.shrink(saved), storage).strippedByRoot();
    lacking = guestCopy.lacking();
    String shortage = room.currentShortage(context.observer(), copy.node(), guestCopy, member);
    if (shortage != null) {
      throw new NotTried(shortage);
    }
    var parameters = new TreeMap<>(guestCopy.parameters(member.backup(), network::isolated));
    parameters.putAll(CopyMark.parameters(member.copy(), member.vmid()));
    goOn("restoring " + member.backup() + " as " + member.copy());
    Instant began = context.now();
    TaskEnd restored = send(new Operation.Create(member.type(), member.copy(), parameters));
    restoring = Duration.between(began, context.now());
    if (!restored.ok()) {
      return failed("its backup can't be restored: " + cause(restored), taskOutput(restored));
    }
    began = context.now();
    InsideCheck.Result checkResult = start();
    starting = Duration.between(began, context.now());
    return switch (checkResult.state()) {
      case WORKS -> result(RehearsalResult.Outcome.CAME_BACK, "", List.of());
      case UNKNOWN -> result(RehearsalResult.Outcome.STARTED, checkResult.reason(), List.of());
      case FAILS ->
          failed(
              checkResult.reason()
                  + (lacking.isEmpty() ? "" : "; its backups lack " + SpelledNumbers.list(lacking)),
              checkResult.output());
    };
  }

  /** Says whose backup it is; null if it is this guest's. */
  static @Nullable String ofFormerGuest(GuestConfig saved, ObservedGuest guest) {
    String name = Objects.requireNonNullElse(saved.name(), guest.name());
    return !SameGuest.ofBackup(GuestIdentity.of(saved, null), guest, () -> GuestTasks.NONE)
                .fate()
                .mayBeAnother()
            || name.equals(guest.name())
        ? null
        : "the latest backup belongs to " + plain(name) + ", which used to have this VMID";
  }

  /**
   * Changes the copy, starts it again and checks it.
   *
   * @param before the result without the changes
   */
  RehearsalResult tried(RehearsalOperation.Trial trial, RehearsalResult before)
      throws NotTried, IOException, InterruptedException {
    if (before.failed()) {
      return result(
          RehearsalResult.Outcome.STARTED,
          "even without the change, " + before.reason(),
          before.output());
    }
    goOn("trying " + SpelledNumbers.list(trial.parts()));
    Instant began = context.now();
    InsideCheck.Result change =
        new CopyChange(shell, context, network, copy).make(trial, member.vmid(), config());
    Instant changed = context.now();
    InsideCheck.Result checkResult =
        change.state() == HealthDiagnosis.State.WORKS ? start() : change;
    starting = starting.plus(Duration.between(began, context.now()));
    GuestHealth health = member.health();
    String proof =
        (health == null ? "it runs" : health.words())
            + " after "
            + SpelledTime.took(Duration.between(changed, context.now()))
            + (change.reason().isEmpty() ? "" : "; " + change.reason());
    return switch (checkResult.state()) {
      case WORKS -> result(RehearsalResult.Outcome.CAME_BACK, proof, List.of());
      case UNKNOWN ->
          result(RehearsalResult.Outcome.STARTED, checkResult.reason(), checkResult.output());
      case FAILS -> failed(checkResult.reason(), checkResult.output());
    };
  }

  private static String cause(TaskEnd task) {
    return plain(TaskFailure.of(TaskFailure.withoutCause(task.exitStatus()), task.log()).summary());
  }

  private static List<String> taskOutput(TaskEnd task) {
    return task.log().isEmpty() ? List.of(task.exitStatus()) : task.log();
  }

  private void goOn(String action) throws NotTried {
    if (context.stopping()) {
      throw new NotTried("the run was stopped");
    }
    context.log(member.name() + ": " + action);
  }

  /** Verifies that the copy is isolated, then starts it and waits until it is healthy. */
  private InsideCheck.Result start() throws NotTried, IOException, InterruptedException {
    phase = RehearsedCopy.CopyPhase.START;
    GuestConfig config = isolated();
    goOn("starting its copy");
    TaskEnd started = send(new Operation.Start(member.type(), member.copy()));
    if (!started.ok()) {
      return new InsideCheck.Result(
          HealthDiagnosis.State.FAILS, "it doesn't start", taskOutput(started));
    }
    phase = RehearsedCopy.CopyPhase.CHECK;
    InsideCheck.Result checkResult =
        new InsideCheck(shell, context, copy, config).await(member.health());
    if (checkResult.state() != HealthDiagnosis.State.WORKS && context.stopping()) {
      throw new NotTried("the run was stopped");
    }
    return checkResult;
  }

  /**
   * Checks the configuration that Proxmox has actually written, rather than trusting the parameters
   * that PIVM sent.
   */
  private GuestConfig isolated() throws NotTried, IOException, InterruptedException {
    GuestConfig config = member.type() == GuestType.LXC ? stripped() : config();
    var cards = new TreeMap<String, Setting>();
    for (String key : CopyMark.connected(config)) {
      cards.put(
          key,
          Setting.of(
              network
                  .isolated(GuestCopy.card(member.type(), key, String.valueOf(config.next(key))))
                  .print()));
    }
    network.open();
    if (!cards.isEmpty() || !shared(config).isEmpty()) {
      send(new Operation.Configure(member.type(), member.copy(), cards, shared(config)));
      config = config();
    }
    var left = new TreeSet<>(CopyMark.connected(config));
    left.addAll(shared(config));
    String raw = member.type() == GuestType.LXC ? GuestCopy.rawOfHost(withRawLines()) : null;
    if (raw != null) {
      left.add(raw);
    }
    if (!left.isEmpty()) {
      throw new NotTried(
          "its copy was not started, because it shares "
              + SpelledNumbers.list(left)
              + " with the original");
    }
    return config;
  }

  /** Removes from a container's copy what no token can. The caller checks what is left. */
  private GuestConfig stripped() throws NotTried, IOException, InterruptedException {
    GuestConfig config = config();
    GuestConfig read = withRawLines();
    if (GuestCopy.rawOfHost(read) != null) {
      new RawLineWriter(shell)
          .write(copy.node(), member.copy(), read, GuestCopy.withoutHostMounts(read));
      config = config();
    }
    String keys = String.join(",", GuestCopy.hostKeys(config));
    if (keys.isEmpty()) {
      return config;
    }
    shell.run(
        copy.node(),
        NodeShell.Task.of("pct", "set", Integer.toString(member.copy()), "--delete", keys)
            .within(Duration.ofMinutes(1))
            .needing(WriteAccess.SYSTEM));
    return config();
  }

  /** The observer's reading of a container may lack them. */
  private GuestConfig withRawLines() {
    return ConfigReading.ofContainer(context.proxmox(), copy.node(), member.copy());
  }

  private SortedSet<String> shared(GuestConfig config) {
    SortedSet<String> keys = GuestCopy.hostKeys(config);
    keys.addAll(Objects.requireNonNull(guestCopy, "not restored").sharedDisks(config));
    return keys;
  }

  private GuestConfig config() throws NotTried {
    ObservedGuest guest = context.observer().guest(copy);
    GuestConfig config = guest == null || !CopyMark.isOn(guest) ? null : guest.config();
    if (config == null) {
      throw new NotTried("guest " + member.copy() + " is no longer marked as a copy");
    }
    return config;
  }

  private TaskEnd send(Operation.Call call) {
    return context.run(call, copy.node());
  }

  RehearsalResult failed(String reason, List<String> output) {
    return result(RehearsalResult.Outcome.FAILED, reason, output);
  }

  private RehearsalResult result(
      RehearsalResult.Outcome outcome, String reason, List<String> output) {
    List<String> last =
        output.stream().skip(Math.max(0, output.size() - MOST_LINES)).map(CopyRun::plain).toList();
    return new RehearsalResult(
        member.vmid(),
        context.now(),
        member.backup(),
        outcome,
        restoring,
        starting,
        plain(reason),
        last,
        null,
        original == null
            ? null
            : new RehearsedCopy(
                GuestIdentity.label(original),
                original.name(),
                member.copy(),
                copy.node(),
                phase,
                lacking));
  }

  private static String plain(String line) {
    return PrintableText.line(line.substring(0, Math.min(line.length(), LONGEST_LINE)));
  }
}
