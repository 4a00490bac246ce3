package pivm.server.manager;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.BackupCoverage;
import pivm.engine.answers.GuestSearch;
import pivm.engine.answers.HealthQuery;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.answers.PromiseReport;
import pivm.engine.answers.Troubles;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.backup.BackupStatus;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.NodeConditions;
import pivm.engine.observe.SlowGuestReader;
import pivm.proxmox.ProxmoxException;
import pivm.server.manager.cache.ClusterCache;
import pivm.server.manager.cache.ClusterIndex;
import pivm.server.service.RunLine;

/**
 * The readings from which a status is made. They are made in the background, once for all users.
 */
public record TroubleReadings(ClusterCache cache, ClusterIndex index, ClusterCache.View view) {
  private static final String TROUBLES = "troubles";
  private static final Duration FRESH = Duration.ofMinutes(1);
  private static final int SECONDS_BETWEEN_LOADS = 120;

  /** Reading the load takes two calls for each node, so large clusters are read less often. */
  private static final int SECONDS_FOR_EACH_NODE = 20;

  /**
   * @param named the guests that existed then, and that its troubles name
   */
  private record NodeReading(NodeConditions conditions, List<Integer> named) {}

  /**
   * @param lastRun the last run before it began
   * @param guests the hash of the VMIDs that existed
   */
  private record BackupReading(BackupStatus status, @Nullable RunLine lastRun, int guests) {}

  private Inventory seen() {
    return view.planned().inventory();
  }

  /**
   * Returns everything, for a status to filter.
   *
   * @param timeout how long to wait for the first readings of the backups and the load
   */
  Troubles all(Visibility viewer, Duration timeout) {
    Troubles risks = unfiltered(viewer);
    PromiseReport promises = PromiseReport.showsAny(viewer) ? promises() : null;
    SlowGuestReader.Result load = load(timeout);
    return risks.with(backups(timeout), promises, load);
  }

  /** Returns the risks alone. */
  Troubles risks(AccessRights rights) {
    return unfiltered(new Visibility(rights)).seenBy(new Visibility(rights));
  }

  /** The viewer decides which changes may explain a risk. */
  private Troubles unfiltered(Visibility viewer) {
    NodeConditions conditions = conditions(cache, seen());
    NodeConditions known = withInside(orLastKnown(cache, conditions));
    ClusterHealth health =
        shared(
            known,
            () ->
                ClusterHealth.of(
                    seen(), this::withConfigs, view.limits(), known, view.dates().now()));
    var explained = new HealthQuery.Explained(health.risks(), seen());
    Optional<String> version =
        cache.databaseAway() == null ? view.records().ask(explained.version()) : Optional.empty();
    List<ClusterHealth.Risk> risks =
        version.isEmpty()
            ? health.risks()
            : cache.keep(
                List.of(health.risks(), viewer, version),
                FRESH,
                () -> view.records().ask(explained, viewer));
    return shared(
        List.of(risks, health.unknown(), health.inside(), conditions != null),
        () -> Troubles.of(seen(), health.with(risks), view.limits().rails(), conditions != null));
  }

  /** Another process may have looked inside a guest, and found its trouble mended. */
  private NodeConditions withInside(NodeConditions conditions) {
    return cache.databaseAway() != null
        ? conditions
        : conditions.with(
            cache.keep(
                HealthQuery.INSIDE,
                ClusterCache.AT_ONCE,
                () -> view.records().ask(HealthQuery.INSIDE)));
  }

  /** What looks at every guest is shared by a large cluster's pages. */
  private <T> T shared(Object basis, Supplier<T> source) {
    return cache.derivedIfLarge(view, basis, FRESH, source);
  }

  private Inventory withConfigs(Inventory inventory) {
    Inventory read =
        cache.shortly(
            "users of inactive storages",
            ClusterCache.SLOWLY,
            manager -> manager.ask(new InventoryQuery.Configured(inventory)));
    return read == null ? inventory : read;
  }

  /** Returns null before the first reading has ended, and while the cluster is unreachable. */
  static @Nullable NodeConditions conditions(ClusterCache cache, Inventory inventory) {
    try {
      NodeReading read = cache.isAway() ? null : nodes(cache, inventory);
      if (read != null && read.named().stream().anyMatch(vmid -> inventory.guest(vmid) == null)) {
        cache.drop(TROUBLES);
        read = nodes(cache, inventory);
      }
      return read == null ? null : read.conditions();
    } catch (ProxmoxException unread) {
      return null;
    }
  }

  private static @Nullable NodeReading nodes(ClusterCache cache, Inventory inventory) {
    return cache.shortly(
        TROUBLES,
        FRESH,
        manager -> {
          NodeConditions read = manager.ask(new HealthQuery.Conditions(inventory));
          cache.noteReserves(read);
          return new NodeReading(
              read,
              read.troubles().stream()
                  .flatMap(risk -> risk.guests().stream())
                  .filter(vmid -> inventory.guest(vmid) != null)
                  .toList());
        });
  }

  /** Like {@link #conditions}, but with only what no run changes instead of null. */
  static NodeConditions known(ClusterCache cache, Inventory seen) {
    return orLastKnown(cache, conditions(cache, seen));
  }

  private static NodeConditions orLastKnown(ClusterCache cache, @Nullable NodeConditions read) {
    return read == null ? NodeConditions.onlyReserves(cache.reserves()) : read;
  }

  /** The map reports an unreachable cluster itself, and must still be shown. */
  private @Nullable PromiseReport promises() {
    try {
      return cache.shortly(
          "promises", ClusterCache.SLOWLY, manager -> manager.ask(new PromiseReport.Check(seen())));
    } catch (ProxmoxException unread) {
      return null;
    }
  }

  /**
   * Returns the guests' backups, whoever may see them; null if they haven't been read. Until they
   * are read again after a run, it leaves out the guests for which the run may have changed them.
   */
  @Nullable BackupStatus backups(Duration timeout) {
    BackupReading read = lastBackups(timeout);
    if (read == null) {
      return null;
    }
    Set<Address> changed = index.runs(view).changedAfter(read.lastRun());
    if (changed.isEmpty() && read.guests() == seen().guests().keySet().hashCode()) {
      return read.status();
    }
    // A job, a pool or a storage may concern any guest.
    return changed.stream().allMatch(one -> one.owner() != 0)
        ? read.status().only(stillKnown(changed))
        : null;
  }

  private IntPredicate stillKnown(Set<Address> changed) {
    Set<Integer> vmids = changed.stream().map(Address::owner).collect(Collectors.toSet());
    return vmid -> seen().guest(vmid) != null && !vmids.contains(vmid);
  }

  private @Nullable BackupReading lastBackups(Duration timeout) {
    RunLine run = lastRun();
    int guests = seen().guests().keySet().hashCode();
    return index
        .side()
        .value(
            view,
            BackupCoverage.class,
            Arrays.asList(run, guests),
            timeout,
            manager -> new BackupReading(BackupsApi.reading(view).read(manager), run, guests));
  }

  /** True if a destroyed guest is known to have a backup that the user may see. */
  public boolean hasBackup(AccessRights rights, int destroyed) {
    BackupReading all = lastBackups(Duration.ZERO);
    return all != null
        && all.status().destroyed().stream()
            .anyMatch(one ->
                one.vmid() == destroyed
                    && new Visibility(rights).seesBackup(destroyed, one.volume()));
  }

  /** Returns the slow guests, whoever may see them; null before the first reading. */
  SlowGuestReader.@Nullable Result load(Duration timeout) {
    long period =
        view.dates().now().getEpochSecond()
            / Math.max(SECONDS_BETWEEN_LOADS, SECONDS_FOR_EACH_NODE * seen().nodes().size());
    return index
        .side()
        .value(
            view,
            SlowGuestReader.class,
            Arrays.asList(period, lastRun()),
            timeout,
            manager -> manager.ask(new GuestSearch.Slow(seen())));
  }

  private @Nullable RunLine lastRun() {
    return index.runs(view).last(AccessRights.all());
  }

  boolean areRecent() {
    return cache.isRecent(TROUBLES)
        && index.side().isRecent(SlowGuestReader.class)
        && index.side().isRecent(BackupCoverage.class);
  }
}
