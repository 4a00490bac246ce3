package pivm.engine.answers.forecast;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.BackupCoverage;
import pivm.engine.answers.Query;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.datacenter.system.SystemRows;
import pivm.engine.model.inventory.ClusterVotes;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.model.settings.GitKeys;
import pivm.engine.observe.GuestRoles;
import pivm.engine.observe.Observer;
import pivm.engine.observe.OutageReader;
import pivm.engine.observe.SurroundingsReader;
import pivm.engine.observe.preflight.ThisMachine;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.books.GitSource;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.procedures.rehearsal.RehearsalRecords;
import pivm.engine.rails.rebuild.BackupPlace;
import pivm.engine.rails.rebuild.Disaster;
import pivm.engine.rails.rebuild.GuestForecasts;
import pivm.engine.rails.rebuild.RebuildForecast;
import pivm.engine.rails.rebuild.RebuildForecast.Remark;
import pivm.engine.rails.rebuild.Surroundings;
import pivm.engine.rails.rebuild.Surroundings.Service;
import pivm.engine.store.CachedDocument;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.config.GuestConfig;

/** Makes the {@link RebuildForecast} for all front ends, with read calls only. */
public record RebuildForecasts(ClusterSession manager, Depth depth) {
  static final Duration PATIENCE = Duration.ofSeconds(3);
  private static final Duration SERVERS_LAST = Duration.ofHours(1);

  /** How much is read. */
  public enum Depth {
    /** Like {@link #SUMMARY}, but new backups are only read for a few seconds. */
    QUICK,
    /** What decides the first line; recent readings are used again. */
    SUMMARY,
    /** Also snapshots, and what the repository lacks. */
    DETAILS,
    /** Like {@link #DETAILS}, and everything is read again. */
    FRESH
  }

  /**
   * @param lost a node; null for the whole cluster
   */
  public record Of(Inventory seen, @Nullable String lost, Depth depth)
      implements Query<RebuildForecast> {
    @Override
    public RebuildForecast answer(ClusterSession cluster, Visibility viewer) {
      if (!viewer.seesRebuildForecast()) {
        throw new PivmException(
            ExitCode.FAILED,
            "This needs the permission to see all guests, storages, backups and users.");
      }
      return new RebuildForecasts(cluster, depth).of(seen, lost);
    }
  }

  /**
   * @param source what the search depends on
   */
  record Servers(String source, Instant at, Surroundings found) {}

  /**
   * Returns the whole cluster's forecast for an answer that must not fail because of it; null if
   * there is none.
   */
  public @Nullable RebuildForecast ifReadable(Inventory seen) {
    try {
      return manager.connection().hasApi() ? of(seen, null) : null;
    } catch (ProxmoxException | PivmException | UncheckedIOException unread) {
      manager
          .workspace()
          .remark("Not known: what would come back after a loss: " + unread.getMessage());
      return null;
    }
  }

  /**
   * @param lost a node; null for the whole cluster
   * @throws PivmException if there is no such node
   */
  private RebuildForecast of(Inventory listed, @Nullable String lost) {
    String node = lost == null ? null : node(listed, lost);
    PipelineContext context = manager.context();
    Inventory seen = completed(listed, node);
    List<UnreadPart> unread = new ArrayList<>();
    List<BackupPlace> places = new BackupCoverage(seen, depth != Depth.FRESH).places(manager);
    var kit = new KitReading(manager, seen);
    var repository = new RepositoryGaps(manager, seen);
    var returns =
        new GuestForecasts(
            new Disaster(
                seen,
                node,
                surroundings(
                    seen,
                    Stream.concat(git(), node == null ? kit.services() : Stream.of()).toList(),
                    unread)),
            places,
            kit.facts(),
            new RehearsalRecords(context.store())
                .of(seen.guests().keySet(), seen, context.observer(), context.proxmox()),
            repository::provides);
    Map<Storage.Volume, GuestConfig> saved =
        new BackupConfigs(context, seen).read(returns.wanted(), depth, node == null, unread);
    // The remaining nodes keep everything that the repository would be needed for.
    List<Remark> undeclared = hasDetails() && node == null ? repository.read(unread) : List.of();
    if (hasDetails()) {
      unread.addAll(gaps(seen, places));
    }
    return RebuildForecast.of(
        returns, saved, undeclared, systems(seen, node), unread, context.time().now());
  }

  /** Returns what the steps and the guests' notes depend on, but couldn't be read. */
  private static List<UnreadPart> gaps(Inventory seen, List<BackupPlace> places) {
    List<UnreadPart> gaps =
        new ArrayList<>(seen.unknown().stream().filter(one -> !one.offline()).toList());
    if (seen.nodes().size() > 1 && seen.hosting().votes().equals(ClusterVotes.UNKNOWN)) {
      gaps.add(
          new UnreadPart("whether there is a QDevice", "corosync's configuration can't be read"));
    }
    places.stream()
        .filter(place -> place.backups() == null && seen.online(place.node()))
        .forEach(place ->
            gaps.add(
                new UnreadPart(
                    "the backups on " + place.storage(),
                    "they can't be listed on " + place.node())));
    return gaps;
  }

  private boolean hasDetails() {
    return depth == Depth.DETAILS || depth == Depth.FRESH;
  }

  /** Returns null for the only node, which is the whole cluster. */
  private static @Nullable String node(Inventory seen, String typed) {
    String node =
        seen.nodes().keySet().stream()
            .filter(typed.strip()::equalsIgnoreCase)
            .findFirst()
            .orElseThrow(() ->
                new PivmException(
                    ExitCode.WRONG_USAGE,
                    "There is no node "
                        + typed
                        + "; the cluster has "
                        + String.join(", ", seen.nodes().keySet())
                        + "."));
    return seen.nodes().size() == 1 ? null : node;
  }

  private Inventory completed(Inventory listed, @Nullable String node) {
    Observer observer = manager.connection().observer();
    if (!hasDetails() && node == null) {
      return observer.withAddresses(listed);
    }
    Inventory seen = OutageReader.completed(manager.connection().proxmox(), observer, listed);
    var withSnapshots = new TreeSet<Integer>();
    seen.guests().values().stream()
        .filter(one ->
            hasDetails() && one.config() != null && (node == null || node.equals(one.node())))
        .forEach(one -> withSnapshots.add(one.vmid()));
    return observer.details(seen, PlanningNeeds.snapshotsOf(withSnapshots));
  }

  private Stream<Service> git() {
    String url =
        Optional.ofNullable(manager.workspace().settings().text(GitKeys.URL))
            .or(() -> Optional.ofNullable(manager.source()).map(GitSource::repository))
            .orElse(null);
    return Stream.ofNullable(GuestRoles.hostOf(url))
        .map(host ->
            new Service(
                "git",
                List.of(host),
                "mirror the repository elsewhere, as the kit only has the commits up to its own time"));
  }

  /** The search asks guests for their addresses, so a complete result is kept for a while. */
  private Surroundings surroundings(Inventory seen, List<Service> own, List<UnreadPart> unread) {
    PipelineContext context = manager.context();
    Instant now = context.time().now();
    var document = new CachedDocument<>(context.store(), "forecast/servers", Servers.class);
    String source =
        TextDigest.of(
            List.of(
                    own,
                    seen.rights(),
                    seen.nodes().keySet(),
                    seen.guests().keySet(),
                    seen.storages().values().stream().map(Storage::fields).toList())
                .toString(),
            8);
    Servers known = depth == Depth.FRESH ? null : document.read();
    if (known != null
        && known.source().equals(source)
        && !known.at().isAfter(now)
        && known.at().plus(SERVERS_LAST).isAfter(now)) {
      return known.found();
    }
    Surroundings found =
        new SurroundingsReader(context.proxmox(), seen, new ThisMachine(context.shell()), unread)
            .read(own);
    if (unread.isEmpty()) {
      document.write(new Servers(source, now, found));
    }
    return found;
  }

  private List<Remark> systems(Inventory seen, @Nullable String lost) {
    List<Remark> all = new ArrayList<>();
    for (String node : lost == null ? seen.nodes().keySet() : Set.of(lost)) {
      List<String> counts = new ArrayList<>();
      for (ClusterCollection row : SystemRows.ALL) {
        long count =
            manager
                .declared()
                .ifValid(ResourceKinds.of(row))
                .onNodes(row, List.of(node))
                .objects()
                .keySet()
                .stream()
                .filter(id -> List.of("", node).contains(row.owner(id)))
                .count();
        if (count > 0) {
          counts.add(CountedNouns.of(count, row.kind().noun()));
        }
      }
      if (!counts.isEmpty()) {
        all.add(
            new Remark(
                node, SpelledNumbers.list(counts) + (lost == null ? "" : ": pivm apply nodes")));
      }
    }
    return all;
  }
}
