package pivm.server.manager;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.Troubles;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.outage.OutageForecast;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.report.ClusterConcern;
import pivm.engine.report.ClusterHeadline;
import pivm.engine.report.OutageText;
import pivm.gitops.status.StatusReport;
import pivm.server.manager.cache.ClusterCache;
import pivm.server.manager.cache.ClusterIndex;
import pivm.server.manager.cache.RunIndex;
import pivm.server.manager.plan.WaitingChanges;
import pivm.server.service.ClusterSummary;
import pivm.server.service.ClusterSummary.Group;
import pivm.server.service.GuestLine;
import pivm.server.service.PastMoment;

/** Summarizes a cluster's last observation for the list of all clusters. */
record ClusterStatusApi(ClusterCache cache, ClusterIndex index) {
  private static final int MOST_RISKS = 3;

  /** A risk, with the page that explains it. */
  private record Danger(String sentence, String path) {}

  ClusterSummary summary(AccessRights rights) {
    ClusterCache.View view = cache.last();
    if (view == null) {
      return cache.isAway()
          ? ClusterSummary.unreachable(cache.awaySince())
          : ClusterSummary.unseen(Group.NOT_KNOWN, "It is being read");
    }
    PastMoment past = cache.asOf();
    GuestOverview guests = GuestOverview.of(view);
    var viewer = new Visibility(rights);
    boolean judged = (past == null || past.away() == null) && OutageApi.may(rights);
    StatusReport status =
        guests.status(
            judged
                ? new TroubleReadings(cache, index, view).all(viewer, Duration.ZERO)
                : Troubles.unread(view.planned().inventory()),
            viewer);
    ClusterHeadline headline =
        new OverviewBuilder(guests, status, RunIndex.NONE, rights, past, "").headline();
    Group group = group(Objects.requireNonNullElse(headline.worst(), ClusterConcern.WELL));
    String answer = headline.title();
    String rest = headline.rest();
    String path = group == Group.APPROVAL ? "/plan" : "/";
    if (judged) {
      OutageForecast forecast = new OutageApi(cache).last(view, rights);
      var troubles = new TroubleFacts(status.troubles(), view, rights, List::of);
      List<Danger> dangers = new ArrayList<>();
      troubles.all().forEach(one -> dangers.add(new Danger(one.text(), one.path())));
      String outage = forecast == null ? null : OutageText.risk(forecast);
      if (outage != null) {
        dangers.add(troubles.of(_ -> true).size(), new Danger(outage, "/outages"));
      }
      if (!dangers.isEmpty() && group.compareTo(Group.AT_RISK) > 0) {
        Danger first = dangers.removeFirst();
        rest = group == Group.WELL ? "" : headline.text();
        group = Group.AT_RISK;
        answer = first.sentence();
        path = first.path();
      } else if (forecast == null && group == Group.WELL) {
        group = Group.NOT_KNOWN;
        rest = "No outage prediction is available for this cluster yet.";
      } else if (!troubles.unchecked().isEmpty() && group == Group.WELL) {
        group = Group.NOT_KNOWN;
        rest = String.join(" ", troubles.unchecked());
      }
      rest = (rest + " " + some(dangers)).strip();
    } else if (group == Group.WELL) {
      group = Group.NOT_KNOWN;
      rest = "You don't have permission to see this cluster's risks: this requires Sys.Audit.";
    }
    if (group == Group.UNREACHABLE) {
      List<GuestLine> known = guests.seenBy(rights);
      answer = "Unreachable";
      rest =
          known.stream().filter(GuestLine::running).count()
              + " of "
              + CountedNouns.of(known.size(), "guest was", "guests were")
              + " running.";
    }
    return new ClusterSummary(
        group,
        answer,
        rest,
        view.answerable(rights),
        view.dates().now(),
        since(group, guests, rights, past),
        guests.nodes(rights, List.of()),
        guests.listed(rights).size(),
        path);
  }

  private static @Nullable Instant since(
      Group group, GuestOverview guests, AccessRights rights, @Nullable PastMoment past) {
    return switch (group) {
      case UNREACHABLE -> past == null ? null : past.away();
      case NODE_DOWN ->
          guests.outages().values().stream().min(Comparator.naturalOrder()).orElse(null);
      case APPROVAL -> new WaitingChanges(guests, rights).askedSince();
      case AT_RISK, DIFFERS, NOT_KNOWN, WELL, LOGGED_OUT -> null;
    };
  }

  private static Group group(ClusterConcern worst) {
    return switch (worst) {
      case BROKEN -> Group.AT_RISK;
      case UNREACHABLE -> Group.UNREACHABLE;
      case NO_QUORUM, NODE_OFFLINE -> Group.NODE_DOWN;
      case APPROVAL -> Group.APPROVAL;
      case FAULTY_COMMIT, BLOCKED, DIFFERS, DECLINED -> Group.DIFFERS;
      case OUT_OF_SERVICE -> Group.AT_RISK;
      case UNCHECKED -> Group.NOT_KNOWN;
      case PENDING, SCHEDULED, WELL -> Group.WELL;
    };
  }

  private static String some(List<Danger> dangers) {
    int more = dangers.size() - MOST_RISKS;
    return dangers.stream().limit(MOST_RISKS).map(Danger::sentence).collect(Collectors.joining(" "))
        + (more > 0 ? " And " + more + " more." : "");
  }
}
