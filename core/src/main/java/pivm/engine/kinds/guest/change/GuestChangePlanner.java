package pivm.engine.kinds.guest.change;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.GuestDiff;
import pivm.engine.kinds.guest.compare.KeyDifference;
import pivm.engine.kinds.guest.compare.RawLineComparison;
import pivm.engine.kinds.guest.compare.StepChain;
import pivm.engine.kinds.guest.compare.WithheldValues;
import pivm.engine.model.inventory.HaResource;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.inventory.SetupSnippet;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredGuest.Power;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.manifest.HighAvailability;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.SetupTakeBack;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.DueWork;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.MarkedNote;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.Step;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * Plans the changes that turn an existing guest into the declared one, with as little disruption as
 * possible.
 */
public final class GuestChangePlanner {
  private final DesiredGuest desired;
  private final ObservedGuest observed;
  private final GuestConfig config;
  private final Inventory inventory;
  private final PlanOptions options;
  private final List<Obstacle> obstacles = new ArrayList<>();
  private final List<FieldChange> fields = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();
  private final List<MarkedNote> marked = new ArrayList<>();
  private final StepChain chain;
  private final ConfigSteps steps;
  private final ImageChange image;

  /** True for an unfinished template, which is planned as a running guest up to its last steps. */
  private final boolean finishesTemplate;

  private boolean running;

  /** True if the guest is shut down at once, because HA would stop it anyway. */
  private boolean stopsBeforeHa;

  public GuestChangePlanner(
      DesiredGuest desired,
      ObservedGuest observed,
      GuestConfig config,
      Inventory inventory,
      PlanOptions options) {
    this.finishesTemplate = DueWork.isTemplateDue(desired, observed);
    this.desired = finishesTemplate ? desired.withPower(Power.RUNNING) : desired;
    this.observed = observed;
    this.config = config;
    this.inventory = inventory;
    this.options = options;
    this.chain = new StepChain(desired.vmid(), observed.node());
    this.steps = new ConfigSteps(desired, config, inventory, chain, this::note);
    this.image = new ImageChange(desired, config, powerKnown(), options);
    this.running = observed.running() || !powerKnown();
  }

  /**
   * A guest with unknown power state is treated as running, so that no change is wrongly reported
   * as harmless.
   */
  private boolean powerKnown() {
    return observed.power() != PowerState.UNKNOWN;
  }

  public GuestPlan plan() {
    String obstacle = obstacle();
    if (obstacle != null) {
      return GuestPlan.obstacle(desired.asSubject(), obstacle);
    }
    List<KeyDifference> differences = differences();
    if (isStoppedByHa() && !stops() && (updatesImage() || needsStop(differences))) {
      stopsBeforeHa = true;
      differences = differences();
    }
    for (KeyDifference difference : differences) {
      if (difference instanceof KeyDifference.Impossible(String _, String message)) {
        obstacles.add(new Obstacle(desired.asSubject(), message));
      }
    }
    var protection = new DiskProtection(desired, config);
    protection.problem(differences).ifPresent(obstacles::add);
    var pinned =
        new PinnedNode(desired, observed, config, running && !stops(), isAsked(), inventory);
    CarriedDisks carried = pinned.migration();
    if (carried != null) {
      obstacles.addAll(carried.problems());
      differences = carried.remaining(differences);
    }

    if (!obstacles.isEmpty()) {
      return new GuestPlan(null, List.of(), obstacles, null);
    }
    protection.giveUpFirst(differences, chain, running ? ChangeEffect.LIVE : ChangeEffect.NONE);
    steps.keep(differences);
    // A VM that has shut itself down keeps its pending values until it starts.
    boolean boots = observed.power() == PowerState.STOPPED && desired.power() == Power.RUNNING;
    if (boots || stops() || needsRestart(differences)) {
      steps.keepSizes(differences);
    }
    shutDownFirst();
    List<KeyDifference> first = pinned.neededBefore(differences);
    List<KeyDifference> rest = new ArrayList<>(differences);
    rest.removeAll(first);
    boolean stopped = configure(first) && !running;
    var placing =
        new PlacementPlanner(desired, observed, running, inventory, chain, fields, obstacles);
    placing.move(isAsked(), config);
    handOverSetup();
    // HA would start or stop the guest while it is being changed.
    boolean haLast = (isStartedByHa() || isStoppedByHa()) && (!rest.isEmpty() || updatesImage());
    if (!haLast) {
      placing.keep();
    }
    if (updatesImage()) {
      image.pull(chain);
      boolean restarts = configure(rest) || stopped;
      image.replace(chain, running, runs(restarts), fields, this::note);
      if (haLast) {
        placing.keep();
      }
      power(differences, restarts && !running);
      setUp();
    } else {
      boolean restarts = configure(rest) || stopped;
      if (haLast) {
        placing.keep();
      }
      power(differences, restarts);
      setUp();
      image.pull(chain);
      image.replace(chain, runs(restarts), runs(restarts), fields, this::note);
    }
    if (finishesTemplate && powerKnown()) {
      if (!needsSetup()) {
        FirstSetup.check(desired, config, chain, fields);
      }
      fields.removeIf(field -> field.path().equals("power"));
      if (observed.running()) {
        fields.add(new FieldChange("power", "running", "stopped", ChangeEffect.LIVE, "shut down"));
      }
      TemplateSetup.finish(
          desired, config, observed.maxMemory(), options, chain, fields, obstacles);
    }
    return result(differences);
  }

  private List<KeyDifference> differences() {
    // A hibernated VM resumes with the values that it had.
    boolean keepsValues = (running && !stops()) || observed.power() == PowerState.SUSPENDED;
    List<KeyDifference> found =
        new GuestDiff(desired, config, inventory, options.before(), keepsValues).differences();
    return found.isEmpty()
        ? List.of()
        : found.stream().map(this::withFirstMap).map(steps::checked).toList();
  }

  private KeyDifference withFirstMap(KeyDifference found) {
    return found.key().equals(GuestConfig.RAW)
            && options.files().unmapped().contains(desired.vmid())
        ? Objects.requireNonNullElse(RawLineComparison.ofNew(desired), found)
        : found;
  }

  private boolean isStoppedByHa() {
    HighAvailability ha = desired.ha();
    return running && powerKnown() && ha != null && ha.stops();
  }

  /** True if the plan tells HA to start a guest that is off. */
  private boolean isStartedByHa() {
    HighAvailability wanted = desired.ha();
    HaResource present = observed.ha();
    if (running || wanted == null) {
      return false;
    }
    return present == null
        ? wanted.state() == null || "started".equals(wanted.state())
        : "started".equals(wanted.state()) && !"started".equals(present.state());
  }

  /** True if the differences would restart the guest, or newly wait for a restart. */
  private boolean needsStop(List<KeyDifference> differences) {
    return differences.stream()
        .anyMatch(one ->
            waits(one) && (!(one instanceof KeyDifference.Waiting) || mayRestart(differences)));
  }

  /** True if the restart for a new image also serves the other changes. */
  private boolean updatesImage() {
    return image.replaces() && !image.waitsForWindow();
  }

  private boolean runs(boolean restarts) {
    return running || restarts || desired.power() == Power.RUNNING;
  }

  /** Returns why the entry can't be applied to its guest. */
  private @Nullable String obstacle() {
    if (observed.template()
        && (desired.power() == Power.RUNNING || desired.power() == Power.STOPPED)) {
      return "it is a template, which can't be started or stopped; declare \"state\":"
          + " \"template\" or"
          + " leave state out";
    }
    return options.images().obstacle(desired.vmid());
  }

  private boolean stops() {
    return running
        && powerKnown()
        && (stopsBeforeHa || desired.power() == Power.STOPPED || desired.power() == Power.TEMPLATE);
  }

  private void shutDownFirst() {
    if (stops()) {
      shutdown();
      fields.add(new FieldChange("power", "running", "stopped", ChangeEffect.LIVE, "shut down"));
    }
  }

  private void shutdown() {
    chain.add(
        "shutdown",
        new Operation.Shutdown(desired.type(), desired.vmid(), options.shutdownTimeoutSeconds()),
        ChangeEffect.LIVE,
        -observed.maxMemory(),
        Set.of());
    steps.afterShutdown();
    running = false;
  }

  /**
   * Adds the steps for the differences.
   *
   * @return true if they restart the guest
   */
  private boolean configure(List<KeyDifference> differences) {
    if (differences.isEmpty()) {
      return false;
    }
    boolean restart = needsRestart(differences);
    boolean stopNeeded =
        restart && differences.stream().anyMatch(one -> WithheldValues.needsStop(one, config));
    if (stopNeeded) {
      shutdown();
    } else if (restart) {
      steps.checkDevices(differences);
    }
    steps.change(
        running
            ? WithheldValues.sentWhileRunning(
                differences, config, !restart && desired.restart() == DesiredGuest.Restart.WINDOW)
            : differences,
        running,
        stopNeeded);
    boolean gets = restart || (observed.running() && !running);
    differences.forEach(difference -> fields.addAll(withRestartPolicy(difference.fields(), gets)));
    return restart;
  }

  private boolean needsRestart(List<KeyDifference> differences) {
    return running
        && powerKnown()
        && (updatesImage() || mayRestart(differences))
        && differences.stream().anyMatch(this::waits);
  }

  private boolean waits(KeyDifference difference) {
    return difference instanceof KeyDifference.Waiting
        || difference instanceof KeyDifference.NeedsStop
        || difference.fields().stream().anyMatch(field -> field.effect() == ChangeEffect.PENDING);
  }

  private boolean isAsked() {
    return options.asked().contains(desired.vmid());
  }

  private boolean mayRestart(List<KeyDifference> differences) {
    return switch (desired.restart()) {
      // A value that is already pending was put off, and isn't asked about again.
      case NEVER ->
          isAsked()
              && differences.stream()
                  .anyMatch(one -> waits(one) && !(one instanceof KeyDifference.Waiting));
      case ALLOWED -> true;
      case WINDOW -> options.windowOpen();
    };
  }

  /**
   * Adds a note to each pending change, saying either that the guest will be restarted or why it
   * won't be.
   */
  private List<FieldChange> withRestartPolicy(List<FieldChange> changes, boolean restart) {
    return changes.stream()
        .map(field ->
            field.effect() != ChangeEffect.PENDING
                ? field
                : new FieldChange(
                    field.path(),
                    field.from(),
                    field.to(),
                    restart ? ChangeEffect.RESTART : ChangeEffect.PENDING,
                    restart ? field.why() : joined(restartPolicy(), field.why())))
        .toList();
  }

  private String restartPolicy() {
    return switch (desired.restart()) {
      case NEVER -> "restart: never";
      case WINDOW -> "restart is set to window, and the maintenance window is closed";
      case ALLOWED -> "";
    };
  }

  private static String joined(String one, String other) {
    return one.isEmpty() || other.isEmpty() ? one + other : one + "; " + other;
  }

  private void power(List<KeyDifference> differences, boolean restarts) {
    if (powerKnown() && desired.power() == Power.TEMPLATE && !observed.template()) {
      chain.add(
          "template",
          new Operation.ConvertToTemplate(desired.type(), desired.vmid()),
          ChangeEffect.NONE);
      fields.add(new FieldChange("template", "0", "1", ChangeEffect.NONE, "cannot be undone"));
    } else if (restarts && running) {
      chain.add(
          "reboot",
          new Operation.Reboot(desired.type(), desired.vmid(), options.shutdownTimeoutSeconds()),
          ChangeEffect.RESTART,
          new MemoryForecast(config).after(differences) - observed.maxMemory(),
          Set.of());
    } else if (restarts
        || (powerKnown() && desired.power() == Power.RUNNING && !observed.running())) {
      chain.add(
          "start",
          new Operation.Start(desired.type(), desired.vmid()),
          ChangeEffect.NONE,
          new MemoryForecast(config).after(differences),
          Set.of());
      if (restarts) {
        WithheldValues.startAnyway(chain);
      } else {
        String from = observed.power() == PowerState.SUSPENDED ? "suspended" : "stopped";
        fields.add(new FieldChange("power", from, "running"));
      }
    }
  }

  /**
   * True if the setup still has to run: the run that created the guest was interrupted or failed
   * before the setup started.
   */
  private boolean needsSetup() {
    return desired.setup() != null
        && desired.power() == Power.RUNNING
        && (options.setups().contains(desired.vmid()) || setupLeft() != null);
  }

  private @Nullable SetupSnippet setupLeft() {
    return SetupSnippet.of(desired.vmid(), config.next("cicustom"));
  }

  private void handOverSetup() {
    if (needsSetup() && !running) {
      CloudInitSetup.plan(desired, config, inventory, chain, obstacles);
    }
  }

  private void setUp() {
    if (needsSetup()) {
      FirstSetup.plan(desired, config, chain, fields, obstacles);
    } else if (setupLeft() != null) {
      chain.add("take-back", new SetupTakeBack(desired.vmid()), ChangeEffect.NONE);
      fields.add(
          new FieldChange(
              "cicustom",
              config.next("cicustom"),
              null,
              ChangeEffect.NONE,
              "left over from an interrupted run"));
    }
  }

  private GuestPlan result(List<KeyDifference> differences) {
    UnreadPart unseen = unseenPower();
    notes.addAll(ReportedDifferenceAdvice.of(desired, fields));
    new UnrelatedPendingChanges(desired, observed, config)
        .addToPlan(chain.steps(), fields, this::note);
    if (fields.isEmpty() && obstacles.isEmpty() && unseen == null) {
      return GuestPlan.NOTHING;
    }
    return new GuestPlan(
        fields.isEmpty() ? null : change(action(differences)),
        obstacles.isEmpty() ? chain.steps() : List.of(),
        obstacles,
        unseen);
  }

  /**
   * Mentions the automatic rollback in the plan, since approving the change also approves the
   * rollback.
   */
  private void announceRollback() {
    GuestHealth health = desired.health();
    if (health != null
        && observed.running()
        && desired.power() != Power.STOPPED
        && !stopsBeforeHa) {
      note(
          MarkedNote.of(
              health.promise(
                  observed.type() == GuestType.QEMU
                      && chain.steps().stream()
                          .map(Step::operation)
                          .anyMatch(one -> one instanceof Operation.Reboot || one.stopsGuest())),
              MarkedNote.Mark.PROMINENT));
    }
  }

  private void note(MarkedNote note) {
    notes.add(note.text());
    marked.add(note);
  }

  private Change change(ChangeAction action) {
    if (action == ChangeAction.CHANGE || action == ChangeAction.RESTART) {
      announceRollback();
    }
    String reason =
        switch (action) {
          case REPORT -> "undeclared";
          case PENDING -> "pending";
          case MIGRATE -> "pinned";
          case START, STOP, TEMPLATE -> "power";
          case CHANGE, RESTART, CREATE, DESTROY, GONE -> "drift";
        };
    return Change.of(observed, action, reason, fields, notes, marked);
  }

  private @Nullable UnreadPart unseenPower() {
    boolean asDeclared =
        desired.power() == Power.UNMANAGED
            || (desired.power() == Power.TEMPLATE && observed.template());
    return powerKnown() || asDeclared
        ? image.unknown()
        : new UnreadPart(
            desired.asSubject(),
            "PIVM can't tell whether it is running on "
                + observed.node()
                + ", so its power state is left unchanged");
  }

  private ChangeAction action(List<KeyDifference> differences) {
    if (chain.isEmpty()) {
      return fields.stream().allMatch(ReportedDifferenceAdvice::isReported)
          ? ChangeAction.REPORT
          : ChangeAction.PENDING;
    }
    Set<String> paths = new HashSet<>();
    fields.forEach(field -> paths.add(field.path()));
    boolean configChanges =
        differences.stream()
            .anyMatch(difference ->
                !(difference instanceof KeyDifference.Waiting
                    || difference instanceof KeyDifference.Reported));
    if (configChanges
        || image.replaces()
        || paths.contains("pool")
        || paths.contains("setup")
        || paths.contains("cicustom")
        || paths.stream().anyMatch(path -> path.startsWith("ha."))) {
      return ChangeAction.CHANGE;
    }
    if (paths.contains("template")) {
      return ChangeAction.TEMPLATE;
    }
    if (paths.contains("node")) {
      return ChangeAction.MIGRATE;
    }
    if (paths.contains("power")) {
      return desired.power() == Power.RUNNING ? ChangeAction.START : ChangeAction.STOP;
    }
    return ChangeAction.RESTART;
  }
}
