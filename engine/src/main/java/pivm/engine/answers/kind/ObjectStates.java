package pivm.engine.answers.kind;

import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.answers.Query;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.datacenter.acme.AcmeRows;
import pivm.engine.kinds.datacenter.ha.HaRows;
import pivm.engine.kinds.datacenter.system.SystemRows;
import pivm.engine.kinds.datacenter.system.SystemShape;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.inventory.ReplicationJob;
import pivm.engine.observe.Observer;
import pivm.engine.plan.ClusterSession;
import pivm.engine.report.DateText;
import pivm.engine.report.PrintableText;
import pivm.proxmox.ApiCall;
import pivm.proxmox.NodeCertificates;
import pivm.proxmox.config.WordList;

/**
 * How objects are doing, by id, which lists show beside their settings. It is empty for a kind that
 * only has settings.
 */
public record ObjectStates(ResourceKind<?> kind, ObjectListing listing, DateText dates)
    implements Query<Map<String, String>> {
  /** Its name among an object's fields. */
  public static final String FIELD = "status";

  @Override
  public Map<String, String> answer(ClusterSession manager, Visibility viewer) {
    viewer.requireEverything();
    Map<String, Supplier<BiFunction<String, Map<String, String>, String>>> readers =
        Map.of(
            HaRows.REPLICATION_JOBS.word(),
            () -> replication(manager),
            HaRows.RULES.word(),
            () -> ha(manager),
            AcmeRows.CERTIFICATES.word(),
            () -> (node, _) -> certificate(manager, node),
            SystemRows.DATASETS.word(),
            () -> onNodes(manager, SystemRows.DATASETS),
            SystemRows.MODULES.word(),
            () -> onNodes(manager, SystemRows.MODULES));
    var reader = readers.get(kind.word());
    if (reader == null || listing.existing().isEmpty()) {
      return Map.of();
    }
    var state = Reading.attempt(reader).orElse((_, _) -> "unknown");
    var states = new TreeMap<String, String>();
    listing
        .existing()
        .forEach((id, fields) ->
            states.put(id, Reading.attempt(() -> state.apply(id, fields)).orElse("unknown")));
    return Collections.unmodifiableMap(states);
  }

  /**
   * Asks a node about a unit, package or folder, which needs no entry. The name must be a valid
   * one.
   */
  public static Query<Reading<String>> onNode(ClusterCollection row, String node, String name) {
    return (manager, _) -> {
      var systems =
          manager
              .declared()
              .systems(manager.connection().shell())
              .with(row, row.id(node, name), Map.of());
      return Reading.attempt(() -> SystemShape.of(row).state(name, systems.of(node)));
    };
  }

  private BiFunction<String, Map<String, String>, String> replication(ClusterSession manager) {
    Observer observer = manager.connection().observer();
    Inventory seen = observer.outline();
    List<ReplicationJob> jobs =
        observer
            .withListings(seen, seen.guests().values(), List.of())
            .cluster()
            .replication()
            .orElse(List.of());
    return (id, _) ->
        jobs.stream()
            .filter(job -> job.id().equals(id))
            .flatMap(job -> Stream.ofNullable(job.status()))
            .findFirst()
            .map(status ->
                (status.failures() > 0 ? "fails; " : "")
                    + (status.lastSync() == null
                        ? "no success yet"
                        : "last success " + dates.moment(status.lastSync())))
            .orElse("unknown");
  }

  private BiFunction<String, Map<String, String>, String> ha(ClusterSession manager) {
    Map<String, String> services = new HashMap<>();
    manager
        .connection()
        .proxmox()
        .call(ApiCall.get("/cluster/ha/status/current"))
        .objects()
        .forEach(one ->
            services.put(
                one.text("sid", ""),
                one.text("state", "unknown") + " on " + one.text("node", "?")));
    return (_, fields) ->
        WordList.split(fields.get("resources")).stream()
            .collect(
                Collectors.groupingBy(
                    one -> services.getOrDefault(one, "unknown"),
                    TreeMap::new,
                    Collectors.counting()))
            .entrySet()
            .stream()
            .map(one -> one.getValue() + " " + one.getKey())
            .collect(Collectors.joining(", "));
  }

  private BiFunction<String, Map<String, String>, String> onNodes(
      ClusterSession manager, ClusterCollection row) {
    var systems = manager.declared().systems(manager.connection().shell()).surveying(List.of(row));
    return (id, _) ->
        PrintableText.line(SystemShape.of(row).state(row.key(id), systems.of(row.owner(id))));
  }

  private String certificate(ClusterSession manager, String node) {
    Long end =
        NodeCertificates.read(manager.connection().proxmox(), node).presented().integer("notafter");
    return end == null
        ? "unknown"
        : (end < dates.now().getEpochSecond() ? "expired " : "expires ")
            + dates.day(Instant.ofEpochSecond(end));
  }
}
