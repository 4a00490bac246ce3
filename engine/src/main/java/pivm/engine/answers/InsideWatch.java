package pivm.engine.answers;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inside.GuestInside;
import pivm.engine.model.inside.InsideCoverage;
import pivm.engine.model.inside.InsideFindings;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.observe.inside.InsideReader;
import pivm.engine.observe.trouble.InsideRecords;
import pivm.engine.observe.trouble.InsideRecords.Looked;
import pivm.engine.plan.ClusterSession;
import pivm.engine.run.workers.health.HealthDiagnosis;
import pivm.proxmox.ProxmoxException;

/**
 * Looks inside guests, runs their health checks, and stores what is wrong for the overviews, which
 * never call into a guest themselves.
 */
public final class InsideWatch {
  /** The least time between two rounds, however many of a machine's services watch. */
  private static final Duration PAUSE = Duration.ofMinutes(9);

  /** The guests of one round share its limit of time. */
  private static final int ROUND = 40;

  private final ClusterSession cluster;
  private final InsideRecords records;

  public InsideWatch(ClusterSession cluster) {
    this.cluster = cluster;
    this.records = new InsideRecords(cluster.context().store());
  }

  /**
   * One round of a timer, the git agent or the server: a bounded number of guests, whose turn it
   * is. The answer is false if no round was due.
   *
   * @param seen a fresh inventory; null to read one if a round is due
   */
  public record Round(@Nullable Inventory seen) implements Query<Boolean> {
    @Override
    public Boolean answer(ClusterSession cluster, Visibility viewer) throws InterruptedException {
      int most = cluster.workspace().settings().integer(SettingKeys.GUESTS_PER_CHECK);
      if (most == 0 || !cluster.connection().hasApi()) {
        return false;
      }
      var watch = new InsideWatch(cluster);
      InsideFindings known = watch.records.findings();
      Instant now = cluster.time().now();
      // A check of a small cluster is always a whole one.
      if (known.hasRoundWithin(PAUSE, now) && (seen == null || seen.guests().size() > most)) {
        return false;
      }
      Inventory all = seen == null ? InventoryQuery.OUTLINE.answer(cluster, viewer) : seen;
      watch.look(known.next(open(all), most, now), all, true);
      return true;
    }
  }

  /** Looks inside all guests. */
  public void all(Inventory seen) throws InterruptedException {
    look(open(seen), seen, true);
  }

  /**
   * Looks again at those of a run's guests that had a trouble, since the run may have mended it.
   */
  public void after(Collection<Integer> vmids) throws InterruptedException {
    InsideFindings known = records.findings();
    List<Integer> troubled =
        vmids.stream().filter(known::isTroubled).distinct().limit(ROUND).toList();
    if (troubled.isEmpty()) {
      return;
    }
    try {
      Inventory seen = cluster.connection().observer().observe(new TreeSet<>(troubled));
      look(open(seen).stream().filter(one -> troubled.contains(one.vmid())).toList(), seen, false);
    } catch (ProxmoxException away) {
      // The troubles keep the time of their last reading.
    }
  }

  /** A backup, a snapshot or a migration may freeze a guest. */
  private static List<ObservedGuest> open(Inventory seen) {
    return seen.guests().values().stream()
        .filter(
            one -> InsideCoverage.isWatched(one) && one.lock() == null && seen.online(one.node()))
        .toList();
  }

  private void look(List<ObservedGuest> guests, Inventory seen, boolean round)
      throws InterruptedException {
    if (guests.isEmpty() || !cluster.connection().hasApi()) {
      return;
    }
    Instant began = cluster.time().now();
    var checks = new WatchedChecks(cluster, seen, records);
    var reader =
        new InsideReader(
            cluster.connection().proxmox(),
            cluster.connection().guests(cluster.time()),
            cluster.time());
    List<Looked> found = new ArrayList<>();
    for (List<ObservedGuest> part : guests.stream().gather(Gatherers.windowFixed(ROUND)).toList()) {
      List<ObservedGuest> some = configured(part, seen);
      var checking = new FutureTask<>(() -> checks.run(some));
      Thread.ofVirtual().name("health checks").start(checking);
      try {
        SortedMap<Integer, GuestInside> inside = reader.read(some, InsideReader.Depth.WATCH);
        Map<Integer, HealthDiagnosis> results = checking.get();
        for (ObservedGuest guest : some) {
          GuestInside one = inside.get(guest.vmid());
          if (one != null) {
            found.add(checks.looked(guest, began, one, results.get(guest.vmid())));
          }
        }
      } catch (ExecutionException failed) {
        throw failed.getCause() instanceof RuntimeException own
            ? own
            : new IllegalStateException(failed);
      } finally {
        checking.cancel(true);
      }
    }
    store(found, seen, round);
  }

  /** A configuration tells whether a VM has an agent, and which volume holds a mount point. */
  private List<ObservedGuest> configured(List<ObservedGuest> guests, Inventory seen) {
    var byVmid = new TreeMap<Integer, ObservedGuest>();
    guests.forEach(guest -> byVmid.put(guest.vmid(), guest));
    return List.copyOf(
        cluster.connection().observer().withAddresses(seen.withGuests(byVmid)).guests().values());
  }

  private void store(List<Looked> found, Inventory seen, boolean round) {
    // Another account may see more guests than this one.
    boolean whole = new Visibility(seen.rights()).seesAllGuests();
    try {
      records.add(found, vmid -> !whole || seen.guest(vmid) != null, cluster.time().now(), round);
    } catch (UncheckedIOException unwritable) {
      cluster
          .workspace()
          .remark("warning: the look inside guests can't be stored: " + unwritable.getMessage());
    }
  }
}
