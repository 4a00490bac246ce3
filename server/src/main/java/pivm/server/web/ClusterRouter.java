package pivm.server.web;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.TimeSource;
import pivm.server.page.PageFrame;
import pivm.server.service.AssistantService;
import pivm.server.service.ClusterList;
import pivm.server.service.LoggedInUser;
import pivm.server.service.PageHeader;
import pivm.server.web.LoginSessions.Session;

/**
 * Routes requests to the pages of a cluster. If there are several clusters, each has its own pages
 * below {@code /clusters/NAME} and its own login, and users pick a cluster from a list.
 */
final class ClusterRouter extends Handler.Abstract implements OtherClusterLogins {
  private static final String ALL = "/clusters";
  private static final Pattern ASSISTANT = Pattern.compile(ALL + "/[^/]+" + AssistantRoute.PATH);
  private static final Duration FRESH = Duration.ofSeconds(2);

  private final ClusterList clusters;
  private final @Nullable Function<String, AssistantService> assistants;

  /** The route for clients that don't name a cluster; their token determines the cluster. */
  private final AssistantRoute defaultAssistantRoute;

  private final CrossSiteGuard guard;
  private final TimeSource time;
  private final Map<String, PageRoutes> rooms = new ConcurrentHashMap<>();
  private volatile List<String> names = List.of();

  /** The pages of clusters that were removed or renamed. */
  private volatile List<PageRoutes> retired = List.of();

  private volatile Instant asked = Instant.EPOCH;

  /**
   * @param assistants returns the tools of a cluster by its name; null if AI assistants are
   *     disabled
   */
  ClusterRouter(
      ClusterList clusters,
      @Nullable Function<String, AssistantService> assistants,
      CrossSiteGuard guard,
      TimeSource time) {
    this.clusters = clusters;
    this.assistants = assistants;
    this.defaultAssistantRoute =
        new AssistantRoute(assistants == null ? null : assistants.apply(""));
    this.guard = guard;
    this.time = time;
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) throws IOException {
    String path = request.getHttpURI().getCanonicalPath();
    List<String> all = names();
    if (all.size() < 2 && !ASSISTANT.matcher(path).matches()) {
      return room(all.isEmpty() ? "" : all.getFirst()).handle(request, response, callback);
    }
    String[] parts = path.split("/", 4);
    if (path.startsWith(ALL + "/") && all.contains(parts[2])) {
      return room(parts[2]).handle(request, response, callback);
    }
    CrossSiteGuard.protect(response);
    if (!guard.knows(request)) {
      PageRoutes.write(
          response, callback, HttpStatus.MISDIRECTED_REQUEST_421, CrossSiteGuard.OTHER_NAME);
    } else if (PageRoutes.isFile(path)) {
      PageRoutes.file(path, response, callback);
    } else if (path.equals(AssistantRoute.PATH) || all.size() < 2) {
      // URLs that include the cluster's name keep working when only one cluster is left.
      defaultAssistantRoute.answer(request, response, callback);
    } else if (path.equals("/livez")) {
      PageRoutes.write(response, callback, HttpStatus.OK_200, "ok\n");
    } else if (path.equals(PageRoutes.HOOK) && request.getMethod().equals("POST")) {
      FormData.skipRest(request);
      all.forEach(name -> clusters.of(name).pushed());
      response.setStatus(HttpStatus.NO_CONTENT_204);
      callback.succeeded();
    } else {
      var frame = new PageFrame(new PageHeader("PIVM"));
      PageRoutes.write(
          response,
          callback,
          HttpStatus.OK_200,
          frame.page(
              "", "Clusters", new AllClustersPages(all, this::room, request).page(time.now())));
    }
    return true;
  }

  /**
   * The list is refreshed regularly, since clusters can be added and removed. If a refresh fails,
   * the previous list is used.
   */
  private List<String> names() {
    if (!asked.plus(FRESH).isAfter(time.now())) {
      try {
        List<String> current = clusters.names();
        var others = new HashMap<>(rooms);
        current.forEach(others::remove);
        retired = List.copyOf(others.values());
        names = current;
        asked = time.now();
      } catch (IllegalStateException away) {
        // While the manager is restarting, every page reports that it is unavailable.
        return names;
      }
    }
    return names;
  }

  private PageRoutes room(String name) {
    String base = name.isEmpty() ? "" : ALL + "/" + name;
    return rooms.computeIfAbsent(
        name, _ -> new PageRoutes(clusters.of(name), tools(name), guard, time, base, this));
  }

  private AssistantRoute tools(String name) {
    return name.isEmpty() || assistants == null
        ? defaultAssistantRoute
        : new AssistantRoute(assistants.apply(name));
  }

  @Override
  public List<Session> find(Request request) {
    List<Session> found = new ArrayList<>();
    for (String name : names) {
      Session session = name.isEmpty() ? null : room(name).loginHandler().own(request);
      if (session != null) {
        LoggedInUser visitor = session.visitor();
        found.add(session.as(new LoggedInUser(visitor.user(), visitor.ticket(), name)));
      }
    }
    return found;
  }

  @Override
  public boolean isOpen(String id) {
    return rooms.values().stream()
        .anyMatch(room -> room.loginHandler().sessions().peek(id) != null);
  }

  @Override
  public void end(String id) {
    rooms.values().forEach(room -> room.loginHandler().sessions().end(id));
  }

  @Override
  public @Nullable Session former(String id) {
    return retired.stream()
        .map(room -> room.loginHandler().sessions().peek(id))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }
}
