package pivm.engine.answers;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.UpdateAllRun;
import pivm.engine.procedures.guestupdate.ContainerPatching;
import pivm.engine.procedures.hostupdate.HostUpdate;
import pivm.engine.store.Store;
import pivm.engine.text.SpelledTime;
import pivm.engine.text.Worded;
import pivm.proxmox.GuestType;
import pivm.proxmox.TimeSource;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.json.Json;

/** The last result of each guest and node that PIVM has updated, as its records have them. */
public record LastUpdates(Map<Part, Json.Arr> results) {
  public enum Part implements Worded {
    CONTAINERS(GuestType.LXC),
    VMS(GuestType.QEMU),
    HOSTS(null);

    private final @Nullable GuestType type;

    Part(@Nullable GuestType type) {
      this.type = type;
    }

    /** Returns null for the nodes. */
    public @Nullable GuestType type() {
      return type;
    }
  }

  /**
   * @param since null for all results
   */
  public record Since(@Nullable Instant since) implements RecordQuery<LastUpdates> {
    @Override
    public LastUpdates read(Store store, Visibility viewer) {
      return LastUpdates.read(store, since, TimeSource.system().now()).seenBy(viewer);
    }
  }

  /**
   * The results of one run. It may have waited for another one, whose guests are left out.
   *
   * @param part null for an update of guests and nodes together, which also reports what it did
   *     before an interruption
   */
  public record OfRun(@Nullable Part part, Plan plan, Instant began) implements Query<LastUpdates> {
    @Override
    public LastUpdates answer(ClusterSession cluster, Visibility viewer) {
      Instant since = part == null ? cluster.parts().updateAll().began() : began;
      LastUpdates all = new Since(since).read(cluster.context().store(), viewer);
      Set<Integer> own = plan.steps().stream().map(Step::vmid).collect(Collectors.toSet());
      return part == null || part.type == null ? all : all.only(_ -> false, own::contains);
    }
  }

  /**
   * How far the updates have come.
   *
   * @param began the start of the last update of guests and nodes together; null if there was none
   * @param interrupted true if some nodes' update is unfinished
   */
  public record Progress(@Nullable Instant began, boolean interrupted) {
    public static final Query<Progress> QUERY =
        (cluster, _) -> {
          UpdateAllRun run = cluster.parts().updateAll();
          return new Progress(run.began(), !run.hosts().open().isEmpty());
        };
  }

  /**
   * The results of one part, in short.
   *
   * @param failed the first unsuccessful result; empty if there is none
   * @param age that of the latest result
   */
  public record Summary(Part part, int results, String failed, Duration age) {
    /** The label in the cluster's status, which has to fit into its column. */
    public String label() {
      return switch (part) {
        case CONTAINERS -> "Patching";
        case VMS -> "VM patches";
        case HOSTS -> "Hosts";
      };
    }

    public String text() {
      return CountedNouns.of(results, "result")
          + ", the latest "
          + SpelledTime.brief(age)
          + " old"
          + (failed.isEmpty() ? "" : "; " + failed);
    }

    public Json.Obj form() {
      return Json.object()
          .put("results", results)
          .put("failed", failed)
          .put("age", age.toSeconds())
          .build();
    }
  }

  public static LastUpdates read(Store store, @Nullable Instant since, Instant now) {
    var guests = new ContainerPatching(NodeShell.none(), store, null, ZoneId::systemDefault);
    var results = new EnumMap<Part, Json.Arr>(Part.class);
    for (Part part : Part.values()) {
      results.put(
          part,
          part.type == null
              ? new HostUpdate(NodeShell.none(), store, null).last(since, now)
              : guests.last(part.type, since, now));
    }
    return new LastUpdates(results);
  }

  private LastUpdates seenBy(Visibility viewer) {
    return only(viewer::seesFigures, viewer::seesGuest);
  }

  private LastUpdates only(Predicate<String> nodes, IntPredicate guests) {
    var seen = new EnumMap<Part, Json.Arr>(Part.class);
    for (Part part : Part.values()) {
      Predicate<Json.Obj> sees =
          part.type == null
              ? one -> nodes.test(one.text("node", ""))
              : one -> guests.test((int) one.integer("vmid", 0));
      seen.put(
          part, Json.array(List.<Json>copyOf(of(part).objects().stream().filter(sees).toList())));
    }
    return new LastUpdates(seen);
  }

  public Json.Arr of(Part part) {
    return Objects.requireNonNull(results.get(part));
  }

  /** Leaves out the parts that have no results. */
  public List<Summary> summaries() {
    return Stream.of(Part.values())
        .filter(part -> !of(part).elements().isEmpty())
        .map(this::summary)
        .toList();
  }

  private Summary summary(Part part) {
    String failed = "";
    long youngest = Long.MAX_VALUE;
    for (Json.Obj one : of(part).objects()) {
      youngest = Math.min(youngest, one.integer("age", 0));
      if (failed.isEmpty() && one.has("good") && !one.flag("good")) {
        failed =
            one.text(part.type == null ? "node" : "subject", "") + ": " + one.text("summary", "");
      }
    }
    return new Summary(part, of(part).elements().size(), failed, Duration.ofSeconds(youngest));
  }
}
