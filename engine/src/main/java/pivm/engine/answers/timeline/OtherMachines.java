package pivm.engine.answers.timeline;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import pivm.engine.kinds.datacenter.access.AccessRows;
import pivm.engine.memory.observed.ObjectKey;
import pivm.engine.memory.observed.ObservedChange;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.observe.Observer;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.run.activity.ActivityEntry;
import pivm.engine.run.activity.LoggedAuthors;

/** Recognizes the work of PIVM for which this machine has no journal. */
final class OtherMachines {
  private static final Pattern ACCOUNT = Pattern.compile("pivm@pve([!:].*)?|[^!]+!pivm-login-.*");
  private static final Duration CLOSE = Duration.ofSeconds(10);

  private final Set<ActivityEntry> marked = new HashSet<>();

  /**
   * Under any account, a run shows in its safety snapshot, which comes right before its edit.
   *
   * @param entries newest first, without those of known runs
   * @param guests the guests whose snapshots are worth reading
   */
  OtherMachines(
      List<ActivityEntry> entries, Set<Integer> guests, Observer observer, Inventory seen) {
    List<ActivityEntry> snapshots =
        entries.stream()
            .filter(
                one -> guests.contains(one.vmid()) && one.isTask("(qm|vz)snapshot") && !made(one))
            .toList();
    if (snapshots.isEmpty()) {
      return;
    }
    Inventory detailed =
        observer.details(
            seen,
            PlanningNeeds.snapshotsOf(
                new TreeSet<>(snapshots.stream().map(ActivityEntry::vmid).toList())));
    for (ActivityEntry task : snapshots) {
      ObservedGuest guest = detailed.guest(task.vmid());
      List<Snapshot> all = guest == null ? null : guest.snapshots();
      if (all != null && tookOwn(task, all)) {
        marked.add(task);
        entries.reversed().stream()
            .filter(one ->
                one.vmid() == task.vmid()
                    && one.by().equals(task.by())
                    && !one.at().isBefore(task.at())
                    && one.at().isBefore(task.at().plus(LoggedAuthors.SKEW)))
            .filter(one -> one.task().isEmpty() || one.isTask("qmconfig"))
            .findFirst()
            .ifPresent(marked::add);
      }
    }
  }

  /** A person may take a snapshot just before a run does, so only the nearest one counts. */
  private static boolean tookOwn(ActivityEntry task, List<Snapshot> all) {
    Function<Snapshot, Duration> apart =
        one -> Duration.between(Objects.requireNonNull(one.taken()), task.at()).abs();
    return all.stream()
        .filter(one -> one.taken() != null && apart.apply(one).compareTo(CLOSE) <= 0)
        .min(Comparator.comparing(apart).thenComparing(one -> OwnSnapshot.is(one)))
        .filter(one -> OwnSnapshot.is(one))
        .isPresent();
  }

  boolean made(ActivityEntry entry) {
    return marked.contains(entry) || ACCOUNT.matcher(entry.by()).matches();
  }

  /** Logging in and setting up aren't runs, but add and remove PIVM's own accounts. */
  static boolean made(ObservedChange change) {
    ObservedChange.Author author = change.author();
    ObjectKey object = change.object();
    return (author != null && author.pivm())
        || (change.action() != ObservedChange.Action.CHANGED
            && (ACCOUNT.matcher(object.id()).matches()
                || (object.kind().equals(AccessRows.ROLES.word())
                    && object.id().startsWith("PIVM"))));
  }
}
