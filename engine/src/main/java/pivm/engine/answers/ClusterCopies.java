package pivm.engine.answers;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.guest.RollbackTarget;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.observe.Observer;
import pivm.engine.plan.edit.NamedGuest;
import pivm.engine.rails.backup.SafetyCopies;
import pivm.engine.rails.backup.SafetyCopy;
import pivm.engine.report.DateText;
import pivm.engine.report.SameReasons;

/** The safety copies of some guests, as read from the cluster. */
public record ClusterCopies(
    Inventory inventory, List<ObservedGuest> guests, List<UnreadPart> unread) {

  public static Query<ClusterCopies> of(SortedSet<Integer> vmids) {
    return (cluster, viewer) ->
        read(
            cluster.connection().observer(),
            new TreeSet<>(vmids.stream().filter(viewer::seesGuest).toList()));
  }

  /** Reads the guests' snapshots and backups. */
  public static ClusterCopies read(Observer observer, SortedSet<Integer> vmids) {
    Inventory seen = observer.observe(vmids);
    List<String> nodes =
        vmids.stream()
            .map(vmid -> NamedGuest.in(seen, vmid).node())
            .distinct()
            .filter(seen::online)
            .toList();
    Inventory listed = observer.details(seen, PlanningNeeds.backupsOn(nodes, seen).ofGuests(vmids));
    ClusterCopies copies = snapshots(observer, listed, vmids);
    Stream<UnreadPart> unlisted =
        listed.unknown().stream().filter(one -> !seen.unknown().contains(one));
    return new ClusterCopies(
        copies.inventory, copies.guests, Stream.concat(copies.unread.stream(), unlisted).toList());
  }

  private static ClusterCopies snapshots(
      Observer observer, Inventory seen, Collection<Integer> vmids) {
    var asked = new TreeSet<Integer>();
    vmids.stream()
        .map(vmid -> NamedGuest.in(seen, vmid))
        .filter(one -> !one.template())
        .forEach(one -> asked.add(one.vmid()));
    Inventory detailed =
        asked.isEmpty() ? seen : observer.details(seen, PlanningNeeds.snapshotsOf(asked));
    List<ObservedGuest> read =
        asked.stream().flatMap(vmid -> Stream.ofNullable(detailed.guest(vmid))).toList();
    return new ClusterCopies(
        detailed,
        read,
        read.stream()
            .filter(one -> one.snapshots() == null)
            .map(one -> new UnreadPart(one.asSubject(), "its snapshots can't be read"))
            .toList());
  }

  /** See {@link SafetyCopies#wayBack}. A backup isn't chosen while a snapshot may be later. */
  public @Nullable SafetyCopy wayBack(int vmid) {
    return NamedGuest.in(inventory, vmid).snapshots() == null
        ? null
        : SafetyCopies.of(vmid, inventory).wayBack();
  }

  /**
   * Returns where a rollback to a snapshot's name, a backup's volume or a time goes.
   *
   * @throws IllegalArgumentException if the text is none of these
   * @throws PivmException if no snapshot is known from that time
   */
  public RollbackTarget target(int vmid, String text, DateText dates) {
    try {
      return RollbackTarget.of(
          text,
          NamedGuest.in(inventory, vmid),
          inventory,
          dates.now().atZone(dates.zone()),
          dates::moment);
    } catch (RollbackTarget.NoneThatOld none) {
      var lines = new ArrayList<>(List.of(String.valueOf(none.getMessage())));
      lines.addAll(SameReasons.unread(unread));
      throw new PivmException(ExitCode.BLOCKED, lines, none);
    }
  }

  /** Returns the guests that have expired copies. */
  public SortedSet<Integer> withExpired(Instant before) {
    return guests.stream()
        .filter(one ->
            one.snapshots() != null && !SafetyCopies.of(one, inventory).expired(before).isEmpty())
        .map(ObservedGuest::vmid)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
