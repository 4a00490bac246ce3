package pivm.engine.rails;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.plan.Operation;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.review.Rails;

/**
 * The input of a review.
 *
 * @param preflights by VMID, for the targets of destructive steps ({@link Rails#targets}); if one
 *     is missing, the step needs a user's approval
 * @param given answers for this run
 * @param approvals advance and standing approvals, given with {@code pivm approve} or on the page
 * @param holds by VMID
 * @param named undeclared guests that the command names itself
 * @param reset guests that a user wants to reset to their entries, including manual starts and
 *     stops
 * @param identity the connected user or token, {@code USER@REALM} or {@code USER@REALM!TOKEN}; null
 *     if unknown
 * @param owner the privileges of the token's user; null if it isn't a token, or if unknown
 * @param shells nodes with a root shell
 * @param former by VMID, the history of guests that the plan creates
 * @param backupTimes by VMID, the duration of a guest's last backup, if known
 */
public record ReviewRequest(
    Plan plan,
    Inventory inventory,
    DesiredState desired,
    RailPolicy policy,
    Actor actor,
    SortedMap<Integer, Preflight> preflights,
    List<Answer> given,
    List<Answer> approvals,
    SortedMap<Integer, Hold> holds,
    Instant now,
    WindowState window,
    SortedSet<Integer> named,
    SortedSet<Integer> reset,
    @Nullable String identity,
    @Nullable AccessRights owner,
    SortedSet<String> shells,
    SortedMap<Integer, FormerGuestRecord> former,
    SortedMap<Integer, Duration> backupTimes) {

  public ReviewRequest {
    preflights = Collections.unmodifiableSortedMap(new TreeMap<>(preflights));
    given = List.copyOf(given);
    approvals = List.copyOf(approvals);
    holds = Collections.unmodifiableSortedMap(new TreeMap<>(holds));
    named = Collections.unmodifiableSortedSet(new TreeSet<>(named));
    reset = Collections.unmodifiableSortedSet(new TreeSet<>(reset));
    shells = Collections.unmodifiableSortedSet(new TreeSet<>(shells));
    former = Collections.unmodifiableSortedMap(new TreeMap<>(former));
    backupTimes = Collections.unmodifiableSortedMap(new TreeMap<>(backupTimes));
  }

  /** Creates a request that has no pre-flight checks, answers, holds or maintenance window. */
  public static ReviewRequest of(
      Plan plan,
      Inventory inventory,
      DesiredState desired,
      RailPolicy policy,
      Actor actor,
      Instant now) {
    return new ReviewRequest(
        plan,
        inventory,
        desired,
        policy,
        actor,
        new TreeMap<>(),
        List.of(),
        List.of(),
        new TreeMap<>(),
        now,
        WindowState.NONE,
        new TreeSet<>(),
        new TreeSet<>(),
        null,
        null,
        new TreeSet<>(),
        new TreeMap<>(),
        new TreeMap<>());
  }

  public ReviewRequest withPreflights(SortedMap<Integer, Preflight> gathered) {
    return with(draft -> draft.preflights = gathered);
  }

  public ReviewRequest withGiven(List<Answer> confirmations) {
    return with(draft -> draft.given = confirmations);
  }

  public ReviewRequest withApprovals(List<Answer> approved) {
    return with(draft -> draft.approvals = approved);
  }

  public ReviewRequest withHolds(SortedMap<Integer, Hold> held) {
    return with(draft -> draft.holds = held);
  }

  public ReviewRequest withWindow(WindowState state) {
    return with(draft -> draft.window = state);
  }

  public ReviewRequest withNamed(SortedSet<Integer> vmids) {
    return with(draft -> draft.named = vmids);
  }

  public ReviewRequest withReset(SortedSet<Integer> vmids) {
    return with(draft -> draft.reset = vmids);
  }

  /** Adds the connected user or token. */
  public ReviewRequest withIdentity(@Nullable String connectedAs) {
    return with(draft -> draft.identity = connectedAs);
  }

  /** Adds the rights of the user that owns the connected token. */
  public ReviewRequest withOwner(@Nullable AccessRights ofUser) {
    return with(draft -> draft.owner = ofUser);
  }

  /** Returns the commands that grant missing privileges to the connected user or token. */
  public GrantCommands grant() {
    return new GrantCommands(identity, inventory.rights(), owner);
  }

  public ReviewRequest withShells(SortedSet<String> nodes) {
    return with(draft -> draft.shells = nodes);
  }

  /**
   * True if a permanent permission in a manifest is valid for this actor. An assistant could have
   * written the permission itself, so a user has to approve it first.
   */
  public boolean counts(Question consent) {
    return !(actor instanceof Actor.Assistant)
        || approvals.stream().anyMatch(one -> one.isStanding() && one.answers(consent));
  }

  public ReviewRequest withFormer(SortedMap<Integer, FormerGuestRecord> known) {
    return with(draft -> draft.former = known);
  }

  public ReviewRequest withBackupTimes(SortedMap<Integer, Duration> known) {
    return with(draft -> draft.backupTimes = known);
  }

  /** Replaces the readings. */
  public ReviewRequest withInventory(Inventory read, Instant at) {
    return with(draft -> {
      draft.inventory = read;
      draft.now = at;
    });
  }

  /** Replaces the actor. */
  public ReviewRequest withActor(Actor other) {
    return with(draft -> draft.actor = other);
  }

  public ReviewRequest withPlan(Plan other) {
    return with(draft -> draft.plan = other);
  }

  /** Returns the guest's entry in the manifests; null if there is none. */
  public @Nullable DesiredGuest entry(int vmid) {
    return desired.guest(vmid);
  }

  /**
   * Returns the guests for which the latest answers request a backup before anything is destroyed.
   */
  public SortedSet<Integer> backupsFirst() {
    var vmids = new TreeSet<Integer>();
    var losses = new HashSet<String>();
    for (Step step : plan.steps()) {
      if (step.operation().destroysGuest() || step.operation() instanceof Operation.DeleteVolume) {
        losses.add(step.id());
      }
    }
    approvals.stream()
        .filter(one -> one.isValid(now) && isAbout(one.question(), losses))
        .forEach(one -> note(one.question(), one.backup(), vmids));
    given.stream()
        .filter(one -> isAbout(one.question(), losses))
        .forEach(one -> note(one.question(), one.backup(), vmids));
    return vmids;
  }

  /** Answers to questions about restarts don't affect whether a backup is made. */
  private static boolean isAbout(Question question, Set<String> losses) {
    return question.steps().stream().anyMatch(losses::contains);
  }

  private static void note(Question question, boolean backup, SortedSet<Integer> vmids) {
    QuestionBinding about = question.binding();
    if (about != null && backup) {
      vmids.add(about.vmid());
    } else if (about != null) {
      vmids.remove(about.vmid());
    }
  }

  /** Returns the name that messages use for a guest, even if the guest doesn't exist yet. */
  public String subject(int vmid) {
    ObservedGuest observed = inventory.guest(vmid);
    if (observed != null) {
      return observed.subject();
    }
    DesiredGuest entry = entry(vmid);
    return entry == null ? "guest " + vmid : entry.subject();
  }

  private ReviewRequest with(Consumer<Draft> change) {
    var draft = new Draft(this);
    change.accept(draft);
    return draft.done();
  }

  /** A mutable copy that is used to change individual components. */
  private static final class Draft {
    private Plan plan;
    private Inventory inventory;
    private DesiredState desired;
    private RailPolicy policy;
    private Actor actor;
    private SortedMap<Integer, Preflight> preflights;
    private List<Answer> given;
    private List<Answer> approvals;
    private SortedMap<Integer, Hold> holds;
    private Instant now;
    private WindowState window;
    private SortedSet<Integer> named;
    private SortedSet<Integer> reset;
    private @Nullable String identity;
    private @Nullable AccessRights owner;
    private SortedSet<String> shells;
    private SortedMap<Integer, FormerGuestRecord> former;
    private SortedMap<Integer, Duration> backupTimes;

    Draft(ReviewRequest from) {
      plan = from.plan;
      inventory = from.inventory;
      desired = from.desired;
      policy = from.policy;
      actor = from.actor;
      preflights = from.preflights;
      given = from.given;
      approvals = from.approvals;
      holds = from.holds;
      now = from.now;
      window = from.window;
      named = from.named;
      reset = from.reset;
      identity = from.identity;
      owner = from.owner;
      shells = from.shells;
      former = from.former;
      backupTimes = from.backupTimes;
    }

    ReviewRequest done() {
      return new ReviewRequest(
          plan,
          inventory,
          desired,
          policy,
          actor,
          preflights,
          given,
          approvals,
          holds,
          now,
          window,
          named,
          reset,
          identity,
          owner,
          shells,
          former,
          backupTimes);
    }
  }
}
