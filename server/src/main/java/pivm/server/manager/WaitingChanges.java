package pivm.server.manager;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.rails.Question;
import pivm.engine.report.PlanGroup;
import pivm.engine.report.PlanGroup.Category;
import pivm.server.service.Overview.Wait;

/** Lists what waits for a person or for a later time, for the start page. */
record WaitingChanges(ClusterCache.View view, AccessRights rights) {
  private static final int MOST_WAITS = 8;
  private static final int MOST_NAMED = 4;

  /** Changes that need nothing from a person. */
  private static final Set<Category> GOES_ON =
      EnumSet.of(Category.FREE, Category.APPROVED, Category.LEFT);

  /**
   * @param proposals the number of open proposals
   */
  List<Wait> all(int proposals) {
    var next = ScheduledChanges.of(view);
    List<PlanGroup> groups =
        next.apart(
            new PlanFilter(view.planned(), rights)
                .of(PlanGroup.of(view.next().report(), view.dates())));
    List<Question> mine = PlanApi.answerable(view, rights);
    List<Question> others = new ArrayList<>(PlanApi.questions(view, rights));
    others.removeAll(new HashSet<>(mine));
    List<Wait> waits = new ArrayList<>();
    if (!mine.isEmpty()) {
      waits.add(approval(groups, mine, true));
    }
    if (!others.isEmpty()) {
      waits.add(approval(groups, others, false));
    }
    if (proposals > 0) {
      waits.add(
          new Wait(
              "a merge",
              false,
              CountedNouns.of(proposals, "proposal"),
              proposals == 1 ? "is open" : "are open",
              "",
              "/proposals",
              "Open"));
    }
    for (PlanGroup group : groups) {
      Category category = group.category();
      for (PlanGroup.Line line : group.lines()) {
        boolean away =
            category == Category.UNCHECKED && isOffline(line, view.planned().inventory());
        if (!category.asks() && !GOES_ON.contains(category) && !away && waits.size() < MOST_WAITS) {
          waits.add(single(category, line, next));
        }
      }
    }
    return waits;
  }

  /** All questions are answered on one page, so they share a line. */
  private Wait approval(List<PlanGroup> groups, List<Question> questions, boolean mine) {
    Set<String> steps = new HashSet<>();
    questions.forEach(one -> steps.addAll(one.steps()));
    List<String> said =
        groups.stream()
            .filter(group -> group.category().asks())
            .flatMap(group -> group.lines().stream())
            .filter(line -> line.steps().stream().anyMatch(steps::contains))
            .map(line -> line.names() + " " + line.predicate())
            .toList();
    int number = PlanApi.changes(questions);
    return new Wait(
        "somebody else",
        mine,
        PlanViews.asks(mine ? number : 0, number),
        "",
        String.join(", ", said.subList(0, Math.min(MOST_NAMED, said.size())))
            + (said.size() > MOST_NAMED ? " and more" : ""),
        "/plan",
        mine ? "Review" : "See plan");
  }

  private Wait single(Category category, PlanGroup.Line line, ScheduledChanges next) {
    boolean later = category == Category.SCHEDULED;
    boolean own =
        !later
            && line.vmids().size() == 1
            && view.planned().inventory().guest(line.vmids().getFirst()) != null;
    return new Wait(
        later ? next.opens() : category.title(),
        false,
        line.names(),
        line.predicate() + (line.what().isEmpty() ? "" : ": " + line.what()),
        line.notes().isEmpty() ? "" : line.notes().getFirst(),
        own ? "/guests/" + line.vmids().getFirst() : "/plan",
        later ? "See plan" : "See why");
  }

  /** True if it is about a node that is offline, or only about its guests. */
  private static boolean isOffline(PlanGroup.Line line, Inventory seen) {
    return line.vmids().isEmpty()
        ? seen.node(line.names()) != null && !seen.online(line.names())
        : line.vmids().stream()
            .map(seen::guest)
            .allMatch(guest -> guest != null && !seen.online(guest.node()));
  }
}
