package pivm.server.web;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.eclipse.jetty.server.Request;
import pivm.server.page.ClusterSearchPage;
import pivm.server.page.ClustersPage;
import pivm.server.page.Html;
import pivm.server.page.ManagerList;
import pivm.server.service.ClusterSummary;
import pivm.server.service.ClusterSummary.Group;
import pivm.server.service.ManagersView;
import pivm.server.service.PageHeader;
import pivm.server.service.PastMoment;
import pivm.server.service.SearchQuery;
import pivm.server.service.SearchResult;
import pivm.server.socket.Asker;

/**
 * Serves the list of all clusters and the search across all clusters. Each cluster's results come
 * from its last observation and are filtered by the user's permissions on that cluster. An
 * unresponsive cluster doesn't delay the others.
 *
 * @param routes returns the pages of a cluster by its name
 */
record AllClustersPages(List<String> names, Function<String, PageRoutes> routes, Request request) {
  private static final long TIMEOUT_SECONDS = 3;

  /**
   * Each query may open connections. With more clusters than this, a missing answer may only be
   * waiting for its turn.
   */
  private static final int AT_ONCE = 32;

  /**
   * The clusters' responses to one query.
   *
   * @param closed clusters that the user isn't logged in to
   */
  private record Replies<T>(SortedMap<String, T> given, List<String> silent, List<String> closed) {}

  Html page(Instant now) {
    FormData query = FormData.of(request.getHttpURI().getQuery());
    if (query.fields().containsKey("q")) {
      return search(new SearchQuery(query.text("q"), null, 1, SearchQuery.Order.ATTENTION));
    }
    var managers = new ConcurrentHashMap<PageRoutes, ManagersView>();
    Replies<ClusterSummary> replies =
        askEach(pages -> Optional.of(pages.summary(request, view -> managers.put(pages, view))));
    var byName = new TreeMap<String, ManagersView>();
    names.forEach(name -> byName.computeIfAbsent(name, _ -> managers.get(routes.apply(name))));
    SortedMap<String, ClusterSummary> all = new TreeMap<>(replies.given());
    replies
        .silent()
        .forEach(name ->
            all.put(
                name,
                names.size() > AT_ONCE
                    ? ClusterSummary.unseen(Group.NOT_KNOWN, "No answer yet")
                    : ClusterSummary.unseen(Group.UNREACHABLE, "It isn't responding")));

    return ManagerList.around(ClustersPage.of(all, query.text("only"), now), byName);
  }

  private Html search(SearchQuery search) {
    List<String> atHand = names.stream().filter(name -> routes.apply(name).isAtHand()).toList();
    return new AllClustersPages(atHand, routes, request)
        .search(search, names.size() - atHand.size());
  }

  private Html search(SearchQuery search, int unread) {
    Replies<ClusterSearchPage.ClusterResult> found =
        ask(asker -> {
          PastMoment past = asker.ask(PageHeader.class).asOf();
          return new ClusterSearchPage.ClusterResult(
              asker.ask(SearchResult.class, search), past != null && past.away() != null);
        });
    return ClusterSearchPage.of(
        search.words(), found.given(), found.silent(), found.closed(), unread);
  }

  private <T> Replies<T> ask(Function<Asker, T> question) {
    return askEach(pages -> pages.ask(request, question));
  }

  private <T> Replies<T> askEach(Function<PageRoutes, Optional<T>> question) {
    Map<String, Future<Optional<T>>> asked = new TreeMap<>();
    var turns = new Semaphore(AT_ONCE, true);
    for (String name : names) {
      var task =
          new FutureTask<>(() -> {
            if (!turns.tryAcquire(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
              throw new TimeoutException();
            }
            try {
              return question.apply(routes.apply(name));
            } finally {
              turns.release();
            }
          });
      Thread.ofVirtual().start(task);
      asked.put(name, task);
    }
    var replies = new Replies<T>(new TreeMap<>(), new ArrayList<>(), new ArrayList<>());
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    asked.forEach((name, task) -> {
      try {
        task.get(Math.max(0, end - System.nanoTime()), TimeUnit.NANOSECONDS)
            .ifPresentOrElse(
                answer -> replies.given().put(name, answer), () -> replies.closed().add(name));
      } catch (TimeoutException | ExecutionException away) {
        replies.silent().add(name);
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        replies.silent().add(name);
      }
    });
    return replies;
  }
}
