package pivm.server.manager;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.gitops.proposal.Proposals;
import pivm.proxmox.TimeSource;
import pivm.proxmox.https.Endpoint;
import pivm.server.manager.cache.CacheLimit;
import pivm.server.manager.cache.ClusterCache;
import pivm.server.service.ClusterService;

/** Holds the API of each cluster that the manager is responsible for. */
public final class ClusterApis implements AutoCloseable {
  private static final int MOST_IN_MEMORY = 20;

  private final CacheLimit limit;
  private final String version;
  private final TimeSource time;
  private final Map<String, ClusterApi> apis = new TreeMap<>();
  private Map<String, Components> places = Map.of();

  /**
   * The components of a cluster's API.
   *
   * @param basis a value that identifies the settings; the API is rebuilt when it changes
   * @param nodes the nodes that handle logins
   * @param realms realms whose users have the same identity on other clusters
   * @param look makes the cluster's agent check the repository
   * @param proposals handles proposals; null if the cluster doesn't follow git
   */
  public record Components(
      String basis,
      ManagerFactory managers,
      List<Endpoint> nodes,
      Set<String> realms,
      Runnable look,
      @Nullable Proposals proposals,
      @Nullable SharedCluster shared) {
    public Components(
        String basis,
        ManagerFactory managers,
        List<Endpoint> nodes,
        Set<String> realms,
        Runnable look,
        @Nullable Proposals proposals) {
      this(basis, managers, nodes, realms, look, proposals, null);
    }

    /**
     * @param cluster null if there are no other managers
     */
    public Components sharedAs(@Nullable SharedCluster cluster) {
      return new Components(basis, managers, nodes, realms, look, proposals, cluster);
    }
  }

  public ClusterApis(String version, TimeSource time) {
    this(version, time, MOST_IN_MEMORY);
  }

  /**
   * @param mostInMemory the limit for the observations of clusters that managers share
   */
  public ClusterApis(String version, TimeSource time, int mostInMemory) {
    this.limit = new CacheLimit(mostInMemory);
    this.version = version;
    this.time = time;
  }

  /**
   * Replaces the list of clusters. Clusters that were already listed keep their APIs and cached
   * data.
   */
  public void keep(Map<String, Components> clusters) {
    List<ClusterApi> left = new ArrayList<>();
    synchronized (this) {
      boolean named = clusters.size() > 1;
      for (String name : List.copyOf(apis.keySet())) {
        Components now = clusters.get(name);
        Components before = places.get(name);
        boolean same = now != null && before != null && now.basis().equals(before.basis());
        if (!same || named != places.size() > 1) {
          left.add(apis.remove(name));
        }
      }
      places = Map.copyOf(clusters);
      clusters.forEach(
          (name, place) -> apis.computeIfAbsent(name, _ -> begin(named ? name : "", place)));
    }
    left.forEach(ClusterApi::close);
  }

  private ClusterApi begin(String name, Components components) {
    var around = new OtherClusters(name, components.realms(), this::api);
    SharedCluster shared = components.shared();
    var api =
        new ClusterApi(
            components.managers(),
            components.nodes(),
            version,
            time,
            around,
            shared,
            shared == null ? null : new ClusterCache.Sharing(shared.fleet(), limit));
    api.onPush(components.look());
    if (components.proposals() != null) {
      api.proposeBy(components.proposals());
    }
    api.begin();
    return api;
  }

  /** Finds a cluster's API by its name; null if there is none. */
  public synchronized @Nullable ClusterApi api(String name) {
    return apis.get(name);
  }

  /** Returns the page services by cluster name; the name is empty if there is only one cluster. */
  public synchronized Map<String, ClusterService> services() {
    Map<String, ClusterService> services = new LinkedHashMap<>();
    apis.forEach((name, api) -> services.put(apis.size() == 1 ? "" : name, api));
    return services;
  }

  /** Gracefully stops all runs that are in progress. */
  @Override
  public void close() {
    keep(Map.of());
  }
}
