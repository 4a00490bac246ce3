package pivm.engine.orders.apply;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.HighAvailability;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.engine.orders.assistant.AssistantEdits;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.books.ClusterBooks;
import pivm.engine.plan.request.RequestWords;
import pivm.engine.plan.result.HeldUntilMerged;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Hold;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.request.Request;
import pivm.engine.store.Store;

/**
 * Holds guests from the start of an action until their entries agree with it. If the process is
 * killed or loses its connection in between, a timer would otherwise revert the action.
 */
public record ActionHolds(ClusterBooks books) {
  /**
   * Holds the guests whose entries will be outdated, unless they are held already, and returns
   * them.
   */
  Set<Integer> begin(PreparedPlan approved) {
    ReviewRequest review = approved.planned().request();
    SortedMap<Integer, Hold> known = books.holds();
    Set<Integer> edited =
        approved.edits().stream().map(EntryEdit::vmid).collect(Collectors.toSet());
    String reason =
        RequestWords.kind(approved.request())
            + " by "
            + review.actor().label()
            + " hasn't finished";
    List<Hold> holds = new ArrayList<>();
    for (int vmid : PreparedPlan.guests(approved.planned())) {
      DesiredGuest entry = review.entry(vmid);
      Hold before = known.get(vmid);
      if (entry != null
          && (before == null || !before.isActive(entry, review.now()))
          && (approved.request() instanceof Request.Act act
              ? act.vmids().contains(vmid) && outdates(act.action(), entry)
              : edited.contains(vmid))) {
        holds.add(new Hold(vmid, review.now(), Hold.Cause.UNFINISHED, reason, Hold.entry(entry)));
      }
    }
    if (!holds.isEmpty()) {
      books.hold(holds);
    }
    return holds.stream().map(Hold::vmid).collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns those of the guests whose entries are still as they were when an action began. */
  public SortedSet<Integer> among(SortedSet<Integer> guests, DesiredState declared) {
    var held = new TreeSet<Integer>();
    for (Hold hold : books.holds().values()) {
      DesiredGuest entry = declared.guest(hold.vmid());
      if (isOwn(hold, guests) && entry != null && hold.isActive(entry, hold.since())) {
        held.add(hold.vmid());
      }
    }
    return held;
  }

  /**
   * Ends the holds whose entries a person has edited, and shares the others. Those by people and
   * for manual changes are released, since they would come back into force if an entry ever got its
   * old values again.
   */
  void update(PreparedPlan approved, Store store) {
    ReviewRequest review = approved.planned().request();
    Set<Hold> ended = new HashSet<>();
    if (approved.request() instanceof Request.Reconcile
        && !(review.actor() instanceof Actor.Assistant)) {
      Set<Integer> editedByAssistants =
          new AssistantEdits(store).open(approved.planned().desired()).keySet();
      ended.addAll(review.holds().values());
      ended.removeIf(hold ->
          editedByAssistants.contains(hold.vmid())
              || review.entry(hold.vmid()) == null
              || review.activeHold(hold.vmid()) != null);
    }
    Predicate<Hold> released =
        hold ->
            (ended.contains(hold) && (hold.isManualChange() || hold.cause() == Hold.Cause.HELD))
                || isOrphan(hold, approved);
    if (review.holds().values().stream().anyMatch(released)) {
      books.releaseIf(released);
    }
    books.share(review, ended);
  }

  /** Only an apply that has read the guests' entries can tell. */
  private static boolean isOrphan(Hold hold, PreparedPlan approved) {
    ReviewRequest review = approved.planned().request();
    DesiredGuest entry = review.entry(hold.vmid());
    return approved.request() instanceof Request.Reconcile apply
        && !apply.isSingleKind()
        && !(review.actor() instanceof Actor.Assistant)
        && hold.equals(review.holds().get(hold.vmid()))
        && (review.hasLostItsGuest(hold) || (entry == null && hold.hasExpired(review.now())));
  }

  /**
   * Also ends the holds after failed health checks and rollbacks, if a person has {@code reverted}
   * their entries.
   */
  void releaseUndone(Set<Integer> guests, PreparedPlan undo, boolean reverted) {
    Set<Integer> edited = undo.edits().stream().map(EntryEdit::vmid).collect(Collectors.toSet());
    if (!guests.isEmpty()) {
      books.releaseIf(hold ->
          isOwn(hold, guests)
              || (reverted
                  && (hold.cause() == Hold.Cause.UNHEALTHY
                      || hold.cause() == Hold.Cause.ROLLED_BACK)
                  && hold.until() == null
                  && !hold.isForAnyEntry()
                  && edited.contains(hold.vmid())));
    }
  }

  public void release(Set<Integer> guests) {
    if (!guests.isEmpty()) {
      books.releaseIf(hold -> isOwn(hold, guests));
    }
  }

  private static boolean isOwn(Hold hold, Set<Integer> guests) {
    return hold.awaitsResume() && guests.contains(hold.vmid());
  }

  /**
   * Holds the declared ones of some guests against their entries.
   *
   * @param until null to hold them until their entries change
   */
  public static HeldUntilMerged against(
      ClusterSession manager,
      Actor by,
      Hold.Cause cause,
      String done,
      SortedSet<Integer> guests,
      @Nullable Instant until) {
    // An empty selection would mean all guests.
    List<DesiredGuest> entries =
        guests.isEmpty() ? List.of() : manager.declared().guests().only(guests).guests();
    Instant now = manager.time().now();
    Map<Integer, Hold> known = entries.isEmpty() ? Map.of() : manager.books().holds();
    List<Hold> holds = new ArrayList<>();
    for (DesiredGuest entry : entries) {
      // Keep the hold for an earlier, unmerged change, so that merging this change doesn't revert
      // the earlier one.
      Hold before = known.get(entry.vmid());
      boolean holdsMore =
          before != null
              && before.outlastsActions()
              && (until == null ? before.until() == null : !before.hasExpired(until))
              && before.isActive(entry, now);
      if (!holdsMore) {
        holds.add(
            new Hold(
                entry.vmid(), now, cause, done + " by " + by.label(), Hold.entry(entry), until));
      }
    }
    manager.books().hold(holds);
    return new HeldUntilMerged(entries, done);
  }

  /** True if an entry may no longer describe its guest after the action. */
  public static boolean outdates(GuestActionPlanner action, DesiredGuest entry) {
    DesiredGuest.Power power = action.power();
    return switch (action) {
      case GuestActionPlanner.Destroy _ -> true;
      case GuestActionPlanner.Migrate(String node) ->
          entry.node() != null && !entry.node().equals(node);
      case GuestActionPlanner.MoveDisk move -> entry.compared().settings().containsKey(move.disk());
      default -> power != null && !switched(entry, power).isEmpty();
    };
  }

  /** Returns the fields that an entry needs after its guest was switched on or off. */
  public static List<String> switched(DesiredGuest guest, DesiredGuest.Power power) {
    List<String> assignments = new ArrayList<>();
    boolean declared =
        guest.power() == DesiredGuest.Power.RUNNING || guest.power() == DesiredGuest.Power.STOPPED;
    if (declared && guest.power() != power) {
      assignments.add("state=" + power.word());
    }
    // Starting or stopping a guest under HA changes its requested HA state (pve-ha-manager,
    // src/PVE/HA/Config.pm), unless HA ignores the guest.
    HighAvailability ha = guest.ha();
    String state = ha == null ? null : ha.state();
    String wanted = power == DesiredGuest.Power.RUNNING ? "started" : "stopped";
    if (state != null && !List.of("none", "ignored", wanted).contains(state)) {
      assignments.add("ha.state=" + wanted);
    }
    return assignments;
  }
}
