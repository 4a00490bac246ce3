package pivm.server.manager.assistant;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.manifests.Workspace;
import pivm.proxmox.ProxmoxException;
import pivm.server.manager.AssistantProvider;
import pivm.server.service.AccessRefused;
import pivm.server.service.AssistantService;

/**
 * Handles the requests of AI assistants for all clusters of a manager. It is only available if the
 * MCP libraries are installed. Each cluster has its own tokens; if a client doesn't name a cluster,
 * its token determines the cluster.
 */
public final class AssistantApi implements AutoCloseable {
  private final @Nullable AssistantProvider provider =
      ServiceLoader.load(AssistantProvider.class).findFirst().orElse(null);

  private final String version;
  private volatile Map<String, Tools> clusters = Map.of();
  private final List<Thread> closingThreads = new ArrayList<>();

  /**
   * The tools that assistants use on one cluster.
   *
   * @param basis a value that identifies the settings; the tools are rebuilt when it changes
   */
  public record Site(String basis, Workspace workspace) {}

  /**
   * @param version the PIVM version to record
   */
  public AssistantApi(String version) {
    this.version = version;
  }

  /**
   * Updates the list of clusters.
   *
   * @param sites the clusters by name; the name is empty if there is only one
   */
  public void keep(Map<String, Site> sites) {
    AssistantProvider found = provider;
    if (found == null) {
      return;
    }
    Map<String, Tools> before = clusters;
    Map<String, Tools> now = new TreeMap<>();
    sites.forEach((name, site) -> {
      Tools known = before.get(name);
      now.put(
          name,
          known != null && known.basis().equals(site.basis())
              ? known
              : new Tools(site.basis(), name, found.open(site.workspace(), version)));
    });
    clusters = now;
    List<Tools> left = new ArrayList<>(before.values());
    left.removeAll(now.values());
    // The old tools are closed in the background, because their running plans may take hours to
    // finish.
    closingThreads.removeIf(one -> !one.isAlive());
    left.forEach(one -> closingThreads.add(Thread.startVirtualThread(one.open()::close)));
  }

  /**
   * Returns the services by cluster name. The empty name maps to a service that determines the
   * cluster from the client's token.
   */
  public Map<String, AssistantService> services() {
    Map<String, Tools> all = clusters;
    Map<String, AssistantService> services = new HashMap<>(all);
    services.putIfAbsent("", new MultiClusterTools(List.copyOf(all.values())));
    return services;
  }

  /** The tools of one cluster. */
  private record Tools(String basis, String name, AssistantProvider.Session open)
      implements AssistantService {

    @Override
    public String client(String token) {
      return open.client(token);
    }

    @Override
    public ToolResult call(String token, String tool, String arguments, String server) {
      String pages = name.isEmpty() ? server : server + "/clusters/" + name;
      return open.call(token, tool, arguments, pages);
    }

    @Override
    public int done(String token, String plan) {
      return open.done(token, plan);
    }
  }

  private record MultiClusterTools(List<Tools> all) implements AssistantService {

    /** An unreachable cluster must not block the clients of other clusters. */
    private Tools of(String token) {
      RuntimeException why = new AccessRefused(true, "This token is invalid or has expired.");
      for (Tools one : all) {
        try {
          one.client(token);
          return one;
        } catch (AccessRefused another) {
          // The token belongs to another cluster.
        } catch (PivmException | ProxmoxException away) {
          why = away;
        }
      }
      throw why;
    }

    @Override
    public String client(String token) {
      return of(token).client(token);
    }

    @Override
    public ToolResult call(String token, String tool, String arguments, String server) {
      return of(token).call(token, tool, arguments, server);
    }

    @Override
    public int done(String token, String plan) {
      return of(token).done(token, plan);
    }
  }

  /** Waits for runs in progress. */
  @Override
  public void close() {
    keep(Map.of());
    try {
      for (Thread one : closingThreads) {
        one.join();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
