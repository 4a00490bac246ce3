package pivm.engine.procedures.maintenance;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.procedures.node.NodeUpdate.Guest;
import pivm.engine.rails.move.GuestGroups;
import pivm.engine.rails.move.MoveCheck;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.run.work.WorkContext;

/**
 * Migrates guests. The next migration starts as soon as any running one finishes, but two
 * containers of one group never restart at the same time.
 */
final class MigrationQueue {
  private static final Duration PAUSE = Duration.ofSeconds(2);

  /**
   * The time it takes for a migration to show up in the statistics of all nodes (two update
   * cycles).
   */
  private static final Duration SETTLING = Duration.ofSeconds(20);

  private final WorkContext context;
  private final GuestMoves moves;
  private final DrainSettings settings;
  private final Route route;
  private final GuestGroups groups;
  private final int total;
  private final List<SentMigration> moving = new ArrayList<>();
  private int ended;

  /** Prepares the migration of a guest. */
  interface Route {
    /**
     * Reserves room for the guest.
     *
     * @param last true if this is the last attempt for the guest
     * @return null if the guest doesn't need to be migrated
     */
    FreeMemory.@Nullable Placement find(Guest guest, boolean last);

    /** Called right before a migration, with the guest and those that HA moves along. */
    default void begins(List<Integer> vmids) {}
  }

  /**
   * @param total the number of guests in all calls of {@link #migrate}, for progress reports
   */
  MigrationQueue(
      WorkContext context,
      GuestMoves moves,
      DrainSettings settings,
      GuestGroups groups,
      Route route,
      int total) {
    this.context = context;
    this.moves = moves;
    this.settings = settings;
    this.groups = groups;
    this.route = route;
    this.total = total;
  }

  /**
   * Migrates some guests, and waits for them.
   *
   * <p>During a migration, a guest's memory is briefly counted twice: once as a reservation, and
   * once as used memory on its new node. For this reason, if there seems to be no room for a guest,
   * its migration is retried later.
   *
   * @param persists true to continue with the other guests after a problem
   * @return the problems
   */
  List<String> migrate(List<Guest> guests, boolean persists) {
    List<String> problems = new ArrayList<>();
    List<Guest> deferred = round(guests, false, persists, problems);
    int settled = -1;
    for (Guest guest : deferred) {
      if (settled != ended && shouldContinue(persists, problems)) {
        context.waiting("for the nodes to report their free memory");
        context.pause(SETTLING);
        settled = ended;
      }
      round(List.of(guest), true, persists, problems);
    }
    return problems;
  }

  private boolean shouldContinue(boolean persists, List<String> problems) {
    return (persists || problems.isEmpty()) && !context.stopping();
  }

  /** Returns the guests for which there was no room and whose migration should be retried. */
  private List<Guest> round(
      List<Guest> guests, boolean last, boolean persists, List<String> problems) {
    List<Guest> waiting = new ArrayList<>(guests);
    List<Guest> deferred = new ArrayList<>();
    while (!moving.isEmpty() || (!waiting.isEmpty() && shouldContinue(persists, problems))) {
      Guest next =
          moving.size() < settings.parallel() && shouldContinue(persists, problems)
              ? next(waiting)
              : null;
      String problem;
      if (next != null) {
        waiting.remove(next);
        problem = begin(next, last, deferred);
      } else {
        SentMigration move = firstToEnd();
        moving.remove(move);
        problem = moves.finish(move, settings.room());
        ended++;
      }
      if (problem != null) {
        problems.add(problem);
      }
      context.progress(ended, total, RunEvent.Unit.GUESTS);
    }
    if (!waiting.isEmpty() && context.stopping()) {
      problems.add(
          "the run was stopped before " + CountedNouns.of(waiting.size(), "guest") + " had moved");
    }
    return deferred;
  }

  private @Nullable Guest next(List<Guest> waiting) {
    return waiting.stream()
        .filter(guest -> moving.stream().noneMatch(move -> move.partners().contains(guest.vmid())))
        .filter(guest ->
            guest.vm()
                || moving.stream()
                    .map(SentMigration::guest)
                    .noneMatch(other -> !other.vm() && groups.together(guest.vmid(), other.vmid())))
        .findFirst()
        .orElse(null);
  }

  private @Nullable String begin(Guest listed, boolean last, List<Guest> deferred) {
    Guest guest = moves.unlocked(listed);
    if (guest != null && guest.lock() != null) {
      return guest.subject() + " is locked (" + guest.lock() + ")";
    }
    FreeMemory.Placement placement = guest == null ? null : route.find(guest, last);
    ObservedGuest seen = placement == null ? null : placement.guest();
    if (guest == null || placement == null || seen == null) {
      ended++;
      return null;
    }
    String target = placement.node();
    if (target == null && !last) {
      deferred.add(guest);
      return null;
    }
    if (target == null) {
      return guest.subject() + " stays on " + guest.node() + ": " + placement.reason();
    }
    MoveCheck check = MoveCheck.of(placement.seen(), seen, target);
    String problem = moves.prepare(seen, check, target, placement.seen());
    if (problem != null) {
      settings.room().release(guest.vmid());
      return problem;
    }
    List<Integer> partners = check.partners().stream().map(ObservedGuest::vmid).toList();
    route.begins(Stream.concat(Stream.of(guest.vmid()), partners.stream()).toList());
    context.log(guest.subject() + " moves to " + target);
    moving.add(SentMigration.send(context.proxmox(), guest, target, partners));
    return null;
  }

  /** Waits until any one of the running migrations has ended. */
  private SentMigration firstToEnd() {
    while (moving.size() > 1 && moves.inTime()) {
      for (SentMigration move : moving) {
        if (!move.runs(context.proxmox())) {
          return move;
        }
      }
      context.pause(PAUSE);
    }
    return moving.getFirst();
  }
}
