package pivm.cli.nodes;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.outage.ReplicaStart;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.Side;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Hold;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.engine.report.ClusterConcern;
import pivm.engine.report.ClusterHeadline;
import pivm.engine.report.DeclaredIn;
import pivm.engine.report.GuestState;
import pivm.engine.report.GuestStates;
import pivm.engine.report.OutputMedium;
import pivm.engine.report.PrintableText;
import pivm.engine.report.SameReasons;
import pivm.engine.report.TextTable;
import pivm.engine.report.plan.PlanReport;

/** The summary of the cluster: one line with the main result, then a table with details. */
final class StatusRows {
  private static final int MOST_HOLDS = 3;
  private static final int MOST_RISKS = 15;

  private final OutputMedium screen;
  private final TextTable.Builder table = TextTable.of("", "");
  private boolean empty = true;

  private final PlanReport report;
  private final Map<GuestState, List<String>> states = new LinkedHashMap<>();
  private final List<Answer> declined;
  private final int questions;
  private final ReviewRequest review;
  private final DeclaredIn source;

  /**
   * @param commit the plan for what is left of the applied commit; null if there is none
   */
  StatusRows(
      OutputMedium screen,
      PlanningResult planned,
      @Nullable PlanningResult commit,
      DeclaredIn source) {
    this.source = source;
    this.review = planned.request();
    this.screen = screen;
    this.report = planned.report();
    ReviewedPlan asking = (commit == null ? planned : commit).reviewed();
    this.declined = asking.declined();
    this.questions =
        declined.isEmpty() ? asking.openConfirmations().size() : asking.undecided().size();
    Map<GuestState, List<String>> others = GuestStates.names(report, screen.dates());
    if (commit != null) {
      states.putAll(GuestStates.names(commit.report(), screen.dates()));
      states.values().forEach(names -> others.values().forEach(all -> all.removeAll(names)));
    }
    others.forEach((state, names) ->
        states
            .computeIfAbsent(
                commit != null && state == GuestState.APPROVAL ? GuestState.DIFFERS : state,
                _ -> new ArrayList<>())
            .addAll(names));
    states.values().removeIf(List::isEmpty);
  }

  PlanReport report() {
    return report;
  }

  /**
   * Returns problems and pending approvals, most severe first.
   *
   * @param headline the facts that are independent of the plan
   */
  String answer(ClusterHeadline headline, Inventory seen, ClusterHealth health) {
    headline.add(ClusterConcern.BROKEN, health.broken().size());
    headline.add(ClusterConcern.APPROVAL, questions);
    headline.add(ClusterConcern.DECLINED, declined.size());
    headline.add(ClusterConcern.BLOCKED, states.getOrDefault(GuestState.BLOCKED, List.of()).size());
    int differing = states.getOrDefault(GuestState.DIFFERS, List.of()).size();
    if (differing > 0) {
      headline.add(ClusterConcern.DIFFERS, source.differing(differing));
    }
    headline.add(ClusterConcern.UNCHECKED, GuestStates.unchecked(report, seen, screen.dates()));
    if (!headline.isEmpty()) {
      return headline.text();
    }
    boolean well = report.inSync() && !health.atRisk() && health.unknown().isEmpty();
    return report.status() + (well ? " No node or storage is near its limit." : "");
  }

  /** Adds the offline nodes and the affected guests. */
  void offline(Inventory seen) {
    for (Node node : seen.nodes().values()) {
      if (node.online()) {
        continue;
      }
      List<ObservedGuest> nodeGuests =
          seen.guests().values().stream()
              .filter(guest -> guest.node().equals(node.name()) && !guest.template())
              .toList();
      List<String> stay = new ArrayList<>();
      for (ObservedGuest guest : nodeGuests) {
        if (guest.ha() == null || !guest.ha().keepsRunning()) {
          stay.add(guest.name());
        }
      }
      if (nodeGuests.size() > stay.size()) {
        int moved = nodeGuests.size() - stay.size();
        add("HA", "starts " + moved + " of its guests on other nodes; see ha-manager status");
      }
      if (!stay.isEmpty()) {
        add(
            "Unknown",
            CountedNouns.of(stay.size(), "guest")
                + ": "
                + GuestStates.some(stay)
                + ". "
                + node.name()
                + " may still be running them, so don't start them elsewhere.");
      }
      nodeGuests.stream()
          .filter(one -> !ReplicaStart.steps(one, seen).isEmpty())
          .findFirst()
          .ifPresent(one ->
              add(
                  "Replicas",
                  "if "
                      + node.name()
                      + " is dead, see how to start one: pivm guest show "
                      + one.vmid()));
    }
  }

  /** Adds the number of guests in each state, unless all guests are in sync. */
  void states(int declared) {
    int others = 0;
    for (var state : states.entrySet()) {
      String label = source.text(state.getKey(), 1);
      List<String> names = state.getValue();
      others += state.getKey() == GuestState.FOREIGN ? 0 : names.size();
      add(
          Character.toUpperCase(label.charAt(0)) + label.substring(1),
          names.size() + "  " + GuestStates.some(names));
    }
    for (Side side : List.of(Side.PROXMOX, Side.BOTH)) {
      List<String> names =
          report.coverage().comparison().differences().stream()
              .filter(one -> one.side() == side)
              .map(one -> one.about().name())
              .distinct()
              .toList();
      if (!names.isEmpty()) {
        add(
            "Changed",
            "in "
                + (side == Side.BOTH ? source.words() + " and in " : "")
                + "Proxmox: "
                + GuestStates.some(names));
      }
    }
    List<Hold> holds = review.activeHolds();
    if (holds.size() > MOST_HOLDS) {
      add(
          "On hold",
          GuestStates.some(holds.stream().map(one -> review.asSubject(one.vmid()).name()).toList())
              + ", so changes and updates skip them. For the reason: pivm guest show GUEST");
    } else {
      holds.forEach(one ->
          add(
              "On hold",
              PrintableText.line(
                  review.asSubject(one.vmid()).name()
                      + " "
                      + screen.dates().moments(one.explanation()))));
    }
    for (Answer decline : declined) {
      add(
          "Declined by",
          "%s, %s: %s. To take that back: pivm approve --withdraw %s"
              .formatted(
                  decline.by(),
                  screen.dates().moment(decline.at()),
                  decline.question().question(),
                  decline.question().id()));
    }
    if (others > 0 && declared > others) {
      add("In sync", Integer.toString(declared - others));
    }
  }

  /** Adds a list under one label. */
  void some(String label, List<String> all) {
    List<String> lines = SameReasons.ofLines(all);
    lines.stream().limit(MOST_RISKS).forEach(line -> add(label, line));
    if (lines.size() > MOST_RISKS) {
      add(label, (lines.size() - MOST_RISKS) + " more: pivm health");
    }
  }

  void add(String label, String text) {
    empty = false;
    table.row("  " + label, text);
  }

  String text() {
    return empty
        ? ""
        : "\n"
            + table
                .build()
                .text(screen.terminal() ? screen.width() : Integer.MAX_VALUE, screen.style());
  }
}
