package pivm.server.manager.cache;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Question;
import pivm.gitops.proposal.Proposals;
import pivm.gitops.reason.GuestReasons.Origin;
import pivm.gitops.reason.ReasonFinder;
import pivm.server.manager.plan.PlanFilter;
import pivm.server.service.CommitLine;
import pivm.server.service.RunLine;

/** Describes commits for pages. Commits never change, so each commit is only read once. */
public final class CommitIndex {
  private static final int SHORT = 7;
  private static final int MOST = 200;
  private static final int MOST_APPLIED = 100;

  /** Looking up the commit for one guest requires several git commands. */
  private static final int MOST_GUESTS = 20;

  private static final int MOST_FIELDS = 5;

  private final Map<String, Origin> known = new ConcurrentHashMap<>();
  private final Map<List<String>, Boolean> descent = new ConcurrentHashMap<>();
  private final BackgroundReadings side;
  private volatile @Nullable Proposals repository;

  CommitIndex(BackgroundReadings side) {
    this.side = side;
  }

  public void use(Proposals followed) {
    repository = followed;
  }

  /**
   * @param filter hides the title, which may be about anything
   */
  public CommitLine line(String id, PlanFilter filter) {
    Origin origin = origin(id);
    return origin == null
        ? new CommitLine(shortened(id), "", "", "", null, page(id))
        : line(origin, filter);
  }

  public CommitLine line(Origin origin, PlanFilter filter) {
    return new CommitLine(
        shortened(origin.id()),
        filter.unaddressed(origin.title()),
        origin.requested().isEmpty() ? origin.author() : String.join(", ", origin.requested()),
        Objects.requireNonNullElse(origin.mergedBy(), ""),
        origin.at(),
        page(origin.id()));
  }

  /**
   * Describes the commits of the newest runs, by {@link RunLine#commit}. They are read in the
   * background, and omitted until then.
   */
  public Map<String, CommitLine> applied(
      ClusterCache.View view, List<RunLine> runs, PlanFilter filter) {
    // Titles are hidden from other users, whose runs would also replace the shared reading.
    if (repository == null || !filter.seesAll()) {
      return Map.of();
    }
    List<String> ids =
        runs.stream()
            .map(RunLine::commit)
            .filter(id -> !id.isEmpty())
            .distinct()
            .limit(MOST_APPLIED)
            .toList();
    Map<String, Origin> found = side.last(view, "applied commits", ids, _ -> origins(ids));
    Map<String, CommitLine> lines = new TreeMap<>();
    if (found != null) {
      found.forEach((id, origin) -> lines.put(id, line(origin, filter)));
    }
    return Collections.unmodifiableMap(lines);
  }

  private Map<String, Origin> origins(List<String> ids) {
    Map<String, Origin> found = new TreeMap<>();
    for (String id : ids) {
      Origin origin = origin(id);
      if (origin != null) {
        found.put(id, origin);
      }
    }
    return found;
  }

  /** True if a commit contains an earlier one. */
  boolean descends(String later, String earlier) {
    Proposals followed = repository;
    if (descent.size() >= MOST) {
      descent.clear();
    }
    return followed != null
        && descent.computeIfAbsent(
            List.of(later, earlier),
            _ -> {
              try {
                return followed.descends(later, earlier);
              } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted", interrupted);
              }
            });
  }

  private String page(String id) {
    Proposals followed = repository;
    return followed == null ? "" : followed.commitPage(id);
  }

  /**
   * Returns the commits that cause the upcoming changes, by VMID. Guests with an open question are
   * looked up first; a guest is omitted if it hasn't been looked up yet or if the limit has been
   * reached.
   */
  public Map<Integer, List<Origin>> requesting(ClusterCache.View view) {
    PlanningResult planned = view.next().planned();
    Set<Integer> asked =
        planned.reviewed().choices().stream().map(Question::vmid).collect(Collectors.toSet());
    Map<Integer, List<String>> fields = new TreeMap<>();
    planned.request().plan().changes().stream()
        .filter(change -> change.vmid() != null && !change.isLeft())
        .sorted(Comparator.comparing(change -> !asked.contains(change.vmid())))
        .limit(MOST_GUESTS)
        .forEach(change -> fields.put(Objects.requireNonNull(change.vmid()), fields(change)));
    if (view.commit().isEmpty() || fields.isEmpty()) {
      return Map.of();
    }
    Map<Integer, List<Origin>> found =
        side.exact(
            view,
            List.of(view.commit(), fields),
            manager -> find(manager.workspace(), planned, fields));
    return found == null ? Map.of() : found;
  }

  private static List<String> fields(Change change) {
    return switch (change.action()) {
      case CREATE -> List.of("");
      case DESTROY -> List.of("state");
      default ->
          change.fields().stream()
              .filter(field -> field.effect() != ChangeEffect.REPORTED)
              .map(FieldChange::path)
              .limit(MOST_FIELDS)
              .toList();
    };
  }

  private static Map<Integer, List<Origin>> find(
      Workspace workspace, PlanningResult planned, Map<Integer, List<String>> fields)
      throws InterruptedException {
    Map<Integer, List<Origin>> found = new TreeMap<>();
    for (var guest : fields.entrySet()) {
      DesiredGuest entry = planned.desired().guest(guest.getKey());
      if (entry != null) {
        found.put(entry.vmid(), ReasonFinder.commits(workspace, entry, guest.getValue()));
      }
    }
    return found;
  }

  private static String shortened(String id) {
    return id.substring(0, Math.min(SHORT, id.length()));
  }

  private @Nullable Origin origin(String id) {
    Proposals followed = repository;
    Origin origin = known.get(id);
    if (origin != null || followed == null) {
      return origin;
    }
    try {
      origin = followed.commit(id);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", interrupted);
    }
    if (known.size() >= MOST) {
      known.clear();
    }
    if (origin != null) {
      known.put(id, origin);
    }
    return origin;
  }
}
