package pivm.gitops.fleet;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.manifests.Stores;
import pivm.engine.manifests.Workspace;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.postgres.Database;
import pivm.engine.store.postgres.Leases;
import pivm.proxmox.json.JsonText;

/**
 * The running managers and their clusters, at one moment.
 *
 * @param managers sorted by id
 * @param owners the id of each cluster's manager, which isn't among the managers if it is stopping
 */
public record Roster(List<Manager> managers, Map<String, String> owners) {
  static final String MANAGER = "manager/";
  static final String CLUSTER = "agent/";
  static final Roster EMPTY = new Roster(List.of(), Map.of());

  /**
   * @param name its host and process
   * @param page the address of its web page; empty if it serves none
   * @param only the one cluster that it was started for; empty for all
   */
  public record Manager(
      String id,
      String name,
      String version,
      String zone,
      Instant since,
      String page,
      String only) {}

  /** Returns null if this machine shares its clusters with no other manager. */
  public static @Nullable Roster of(Workspace workspace) {
    Database database = Stores.database(workspace);
    return database == null ? null : read(database.leases());
  }

  public static Roster read(Leases leases) {
    var owners = new TreeMap<String, String>();
    leases
        .held(CLUSTER)
        .forEach(one -> owners.put(one.name().substring(CLUSTER.length()), one.owner()));
    return new Roster(
        leases.held(MANAGER).stream()
            .map(one ->
                RecordCodec.COMMON.read(Manager.class, JsonText.read(one.holder()).asObject()))
            .toList(),
        owners);
  }

  public List<String> clustersOf(Manager manager) {
    return owners.keySet().stream().filter(name -> manager.id().equals(owners.get(name))).toList();
  }

  /** Returns the name of a cluster's manager; empty if it has none. */
  public String managerOf(String cluster) {
    String id = owners.get(cluster);
    return id == null
        ? ""
        : managers.stream()
            .filter(one -> one.id().equals(id))
            .map(Manager::name)
            .findFirst()
            .orElse("a manager that is stopping");
  }

  /** Returns how many clusters a manager should have. All managers arrive at the same numbers. */
  int share(Manager manager, List<String> clusters) {
    if (!manager.only().isEmpty()) {
      return 1;
    }
    List<String> equals =
        managers.stream().filter(one -> one.only().isEmpty()).map(Manager::id).toList();
    int count =
        clusters.size()
            - managers.stream()
                .filter(one -> !one.only().isEmpty())
                .mapToInt(one -> clustersOf(one).size())
                .sum();
    int rank = equals.indexOf(manager.id());
    return rank < 0 ? 0 : count / equals.size() + (rank < count % equals.size() ? 1 : 0);
  }
}
