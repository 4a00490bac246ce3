package pivm.engine.rails.backup;

import static pivm.engine.rails.backup.GuestSafeguards.ids;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.ScheduledSnapshot;
import pivm.engine.rails.SnapshotTree;

/**
 * Creates the steps that take and remove PIVM's snapshots of a guest.
 *
 * <p>Proxmox can't rename snapshots, so a temporary {@code pre_automation_backup_new} protects the
 * guest while its snapshot is replaced. On volume chains, and where the VM pauses, the new snapshot
 * gets a free name instead, which halves the work.
 */
final class SnapshotSteps {

  private final ObservedGuest guest;
  private final ReviewRequest request;
  private final GuestSafeguards safeguards;
  private final List<Snapshot> all;
  private final SharedDisks shared;

  /** The names of PIVM's snapshots that will exist once the steps created so far have run. */
  private final List<String> own = new ArrayList<>();

  private final Set<String> removed = new HashSet<>();

  /**
   * @param snapshots the guest's existing snapshots
   * @param safeguards receives the steps
   */
  SnapshotSteps(
      ObservedGuest guest,
      List<Snapshot> snapshots,
      ReviewRequest request,
      GuestSafeguards safeguards) {
    this.guest = guest;
    this.request = request;
    this.safeguards = safeguards;
    this.shared = new SharedDisks(guest, request.inventory());
    this.all = SnapshotTree.latestFirst(snapshots);
    all.stream().filter(OwnSnapshot::is).forEach(one -> own.add(one.name()));
  }

  /**
   * The outcome of {@link #take}.
   *
   * @param replaces true if an earlier safety snapshot is deleted
   * @param remarks which earlier snapshots stay, and why
   */
  record Taken(String name, boolean replaces, List<String> remarks) {}

  /**
   * Takes a snapshot before changes, and deletes the safety snapshots that have served their
   * purpose. A complete snapshot is only deleted while a later one exists, so that a rollback is
   * possible at any time.
   *
   * @param effect the effect of each step on the guest
   */
  Taken take(List<Step> changes, String description, ChangeEffect effect) {
    List<String> remarks = new ArrayList<>();
    String source = changes.getFirst().pathSource();
    List<Snapshot> old = new ArrayList<>(obsolete(source, remarks));
    boolean replaces = old.stream().anyMatch(one -> OwnSnapshot.isLastingName(one.name()));
    var chain = new Chain(changes, effect);
    Snapshot holder = SnapshotTree.named(OwnSnapshot.NAME, all);
    String name = OwnSnapshot.NAME;
    if (shared.borrows()) {
      // The owner may not know of this guest, so it is this guest that keeps out of the way.
      name = freeName(OwnSnapshot.NAME + "_" + guest.vmid());
    } else if (shared.taken(name) != null
        || shared.taken(OwnSnapshot.INTERIM) != null
        || OwnSnapshot.INTERIM.equals(source)) {
      name = freeName(name);
    } else if (holder != null && old.contains(holder) && (!isLatest(holder) || !isCostly(effect))) {
      old.remove(holder);
      if (isLatest(holder)) {
        takeInterim(old, description, chain);
      }
      chain.add("snapshot-remove", delete(OwnSnapshot.NAME, forces(holder)));
    } else if (holder != null) {
      name = freeName(name);
    }
    chain.add("snapshot", take(name, description));
    for (Snapshot one : old) {
      chain.add(OwnSnapshot.removalStep(one.name()), delete(one.name(), forces(one)));
    }
    return new Taken(name, replaces, remarks);
  }

  private void takeInterim(List<Snapshot> old, String description, Chain chain) {
    Snapshot left = SnapshotTree.named(OwnSnapshot.INTERIM, all);
    if (left != null) {
      old.remove(left);
      chain.add("interim-remove-older", delete(OwnSnapshot.INTERIM, true));
    }
    chain.add("interim", take(OwnSnapshot.INTERIM, description));
    old.addFirst(new Snapshot(OwnSnapshot.INTERIM, null, description, null, false, null));
  }

  private boolean isLatest(Snapshot snapshot) {
    return Objects.equals(SafetyCopy.of(snapshot), SafetyCopies.among(all).latest());
  }

  /** Keeping the name takes two more operations, which isn't worth a pause or a copy of data. */
  private boolean isCostly(ChangeEffect effect) {
    return effect == ChangeEffect.PAUSE
        || SnapshotAbility.uses(guest, request.inventory(), SnapshotMethod::isChain);
  }

  /** Returns the safety snapshots that may be deleted, and says why the others stay. */
  private List<Snapshot> obsolete(@Nullable String source, List<String> remarks) {
    SafetyCopies copies = SafetyCopies.among(all).only(one -> own.contains(one.id()));
    List<SafetyCopy> replaced =
        copies.replacedBy(
            SafetyCopy.Form.SNAPSHOT, request.policy().keepUpdateSnapshot(), request.now());
    List<Snapshot> obsolete = new ArrayList<>();
    for (SafetyCopy one : copies.all()) {
      SharedDisks.Sharing twice = shared.endangered(one.id());
      SharedDisks.Sharing used = shared.inUse(one.id(), ObservedGuest::running);
      if (one.id().equals(source)) {
        remarks.add(source + " stays, because the path is restored from it");
      } else if (twice != null) {
        remarks.add(one.id() + " stays, because " + twice.namesake());
      } else if (used != null) {
        remarks.add(one.id() + " stays, because " + used.use());
      } else if (replaced.contains(one)) {
        obsolete.add(Objects.requireNonNull(SnapshotTree.named(one.id(), all)));
      } else {
        remarks.add(one.id() + ", from " + one.moment() + ", " + copies.staysUntil(one, request));
      }
    }
    String job = SnapshotReplication.awaited(guest, request.inventory());
    if (job != null && !obsolete.isEmpty()) {
      remarks.add(
          "earlier snapshots stay, because "
              + SnapshotReplication.reason(job, guest, request.inventory()));
      return List.of();
    }
    return List.copyOf(obsolete);
  }

  private String freeName(String stem) {
    for (int number = 1; ; number++) {
      String name = number == 1 ? stem : stem + "_" + number;
      if (SnapshotTree.named(name, all) == null && shared.taken(name) == null) {
        return name;
      }
    }
  }

  /** Steps that run one after the other, before the changes. */
  private final class Chain {
    private final List<Step> changes;
    private final ChangeEffect effect;
    private SortedSet<String> last;

    Chain(List<Step> changes, ChangeEffect effect) {
      this.changes = changes;
      this.effect = effect;
      this.last = safeguards.current(changes.getFirst()).after();
    }

    void add(String name, Operation operation) {
      Step first = changes.getFirst();
      Step step = safeguards.step(name, operation, first, last).withEffect(effect);
      safeguards.insert(step, first, ids(changes));
      last = ids(List.of(step));
      changes.forEach(change -> safeguards.rewire(change, step));
    }
  }

  /**
   * Removes snapshots before any step that Proxmox would refuse because of them.
   *
   * @param which selects PIVM's safety snapshots by name
   * @param others the other snapshots that go; the rails ask for them
   * @param suffix suffix of the steps' names
   * @return the names of the removed safety snapshots
   */
  List<String> removeBefore(
      List<Step> steps,
      Predicate<String> which,
      List<Snapshot> others,
      String suffix,
      ChangeEffect effect) {
    List<String> names = own.stream().filter(which).toList();
    var stepNames = new LinkedHashMap<String, String>();
    names.forEach(name -> stepNames.put(name, OwnSnapshot.removalStep(name)));
    // A person's snapshots go last, so that they are still there if another deletion fails.
    others.stream()
        .filter(one -> !removed.contains(one.name()))
        .sorted(Comparator.comparing(one -> !ScheduledSnapshot.is(guest.vmid(), one)))
        .forEach(one -> stepNames.put(one.name(), OwnSnapshot.removalStep(guest.vmid(), one)));
    removed.addAll(stepNames.keySet());
    Step first = steps.getFirst();
    for (String name : stepNames.keySet()) {
      Step remove =
          safeguards
              .step(
                  stepNames.get(name) + suffix,
                  delete(
                      name,
                      others.stream().anyMatch(one -> one.name().equals(name) && !one.complete())),
                  first,
                  safeguards.current(first).after())
              .withEffect(effect);
      safeguards.insert(remove, first, ids(List.of(first)));
      steps.forEach(step -> safeguards.rewire(step, remove.id()));
    }
    return names;
  }

  private Operation take(String name, String description) {
    own.addFirst(name);
    return new Operation.TakeSnapshot(guest.type(), guest.vmid(), name, description);
  }

  private Operation delete(String name, boolean force) {
    own.remove(name);
    return new Operation.DeleteSnapshot(guest.type(), guest.vmid(), name, force);
  }

  /**
   * If a volume has lost the snapshot, a deletion without force fails and leaves a lock that only
   * root can remove, and that stops backups. Force also skips Proxmox's check whether replication
   * needs the snapshot, so it isn't used for replicated guests.
   */
  private boolean forces(Snapshot snapshot) {
    Cluster cluster = request.inventory().cluster();
    return !snapshot.complete()
        || (cluster.replication().isKnown() && cluster.replicationOf(guest.vmid()).isEmpty());
  }
}
