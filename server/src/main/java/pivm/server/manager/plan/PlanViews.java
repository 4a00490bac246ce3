package pivm.server.manager.plan;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.answers.ChangesQuery;
import pivm.engine.memory.observed.ObservedChange;
import pivm.engine.model.action.Action;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.plan.result.TextUndo;
import pivm.engine.rails.Rail;
import pivm.engine.rails.consequence.Consequence;
import pivm.engine.rails.review.RailCheck;
import pivm.engine.rails.review.RailChecks;
import pivm.engine.report.ClusterHeadline;
import pivm.engine.report.ConnectionPicture;
import pivm.engine.report.NameList;
import pivm.engine.report.SameReasons;
import pivm.engine.report.plan.BlockCause;
import pivm.engine.report.plan.PlanGroup;
import pivm.engine.report.plan.PlanReport;
import pivm.engine.report.plan.PlanReport.StepState;
import pivm.engine.text.SpelledNumbers;
import pivm.gitops.agent.AgentState;
import pivm.gitops.git.ManifestPatch;
import pivm.server.manager.ActionForms;
import pivm.server.manager.OtherNodes;
import pivm.server.manager.ProposalApi;
import pivm.server.manager.RuleOffers;
import pivm.server.manager.cache.ClusterCache;
import pivm.server.manager.cache.CommitIndex;
import pivm.server.manager.run.PastRuns;
import pivm.server.service.PageRequest;
import pivm.server.service.PlanView;
import pivm.server.service.PlanView.Kind;

/**
 * Builds all the content of a plan's page, including its title and the results of the safety rails.
 */
public record PlanViews(
    PageRequest request, ClusterCache.View seen, UserPlan userPlan, AccessRights rights) {
  /** If there are more changes than this, the title only gives their number. */
  private static final int MOST_NAMES = 3;

  private static final int MOST_STUCK = 10;

  PlanView view(CommitIndex commits, ClusterCache cache) {
    boolean runs = runs();
    boolean asks = userPlan.parts().stream().anyMatch(part -> part.kind() == Kind.ASKS);
    boolean blocked = userPlan.report().summary().blocked() > 0;
    return new PlanView(
        request,
        runs ? userPlan.report().id() : "",
        title(runs),
        request.isAll() && !seen.commit().isEmpty()
            ? commits.line(seen.commit(), userPlan.filter())
            : null,
        userPlan.parts(),
        request.isAll() ? requested(commits) : List.of(),
        request.isAll() ? stuck(commits) : List.of(),
        new RuleOffers(userPlan.filter(), rights).of(userPlan.lockOuts(), null),
        new OtherNodes(userPlan, rights).moves(),
        PendingRestarts.of(seen, rights),
        userPlan.rooms(),
        userPlan.filter().consequences(userPlan.planned()),
        PlanPicture.cached(
            userPlan.planned(),
            rights,
            List.of(request, userPlan.report().id(), seen.dates().now()),
            cache),
        userPlan.filter().rootEffects(userPlan.planned()),
        noteSections(),
        userPlan.report().precautions(),
        new ActionForms(rights).options(request, cache.view()),
        rails(),
        emptyReason(),
        runs && !asks && !blocked,
        request.isAll() ? seen.scheduled().opens() : "",
        request.isAll()
            ? new GuestOffers(seen, rights).trial(userPlan.planned(), cache)
            : PlanView.Trial.NONE,
        null);
  }

  PlanView of(PendingEdit edit, CommitIndex commits) {
    List<Consequence.Refusal> lockOuts = userPlan.lockOuts();
    String obstacle =
        lockOuts.isEmpty()
            ? edit.obstacle(userPlan, rights)
            : userPlan
                .filter()
                .text(
                    "It can't be applied, because it would "
                        + SpelledNumbers.list(
                            lockOuts.stream().map(Consequence.Refusal::effect).distinct().toList())
                        + ".");
    return new PlanView(
        request,
        obstacle.isEmpty() ? edit.id(userPlan) : "",
        edit.title(),
        null,
        userPlan.parts(),
        List.of(),
        stuck(commits),
        new RuleOffers(userPlan.filter(), rights).of(lockOuts, edit.asked()),
        List.of(),
        List.of(),
        userPlan.rooms(),
        userPlan.filter().consequences(userPlan.planned()),
        // It would mix what is open today with all that a blocked edit doesn't close.
        lockOuts.isEmpty() ? PlanPicture.of(userPlan.planned(), rights) : ConnectionPicture.NONE,
        userPlan.filter().rootEffects(userPlan.planned()),
        edit.snapshot().isEmpty()
            ? List.of()
            : List.of(new PlanView.NoteSection("Cloned from a snapshot", edit.snapshot())),
        userPlan.report().precautions(),
        List.of(),
        rails(),
        "",
        false,
        "",
        PlanView.Trial.NONE,
        new PlanView.Edited(
            PlanFilter.manifestLines(
                edit.lines().stream().map(ManifestPatch::masked).toList(), rights),
            edit.asked() == null ? "Merge" : userPlan.report().steps().isEmpty() ? "Save" : "Apply",
            obstacle));
  }

  private List<PlanView.Requested> requested(CommitIndex commits) {
    return commits.requesting(seen).entrySet().stream()
        .filter(guest -> userPlan.filter().sees(guest.getKey()))
        .map(guest ->
            new PlanView.Requested(
                guest.getKey(),
                guest.getValue().stream()
                    .map(one -> commits.line(one, userPlan.filter()))
                    .toList()))
        .toList();
  }

  /** A blocked commit also holds up later edits of its objects, so both offer its revert. */
  private List<PlanView.Stuck> stuck(CommitIndex commits) {
    List<List<Integer>> blocked =
        userPlan.parts().stream()
            .filter(part -> part.kind() == Kind.BLOCKED)
            .flatMap(part -> part.rows().stream().map(PlanView.Row::line))
            .filter(line -> line.cause() != BlockCause.HOLD)
            .map(line -> List.copyOf(line.vmids()))
            .toList();
    if (blocked.isEmpty() || seen.commit().isEmpty()) {
      return List.of();
    }
    return seen.records().ask(AgentState.stored()).requested().commits().reversed().stream()
        .filter(one ->
            blocked.stream()
                .anyMatch(vmids ->
                    vmids.isEmpty()
                        ? !one.fields().withoutGuests().isEmpty()
                        : !Collections.disjoint(vmids, one.fields().guests())))
        .limit(MOST_STUCK)
        .map(one ->
            new PlanView.Stuck(
                commits.line(one.commit(), userPlan.filter()),
                ProposalApi.mayChangeAnything(rights)))
        .toList();
  }

  private String nothingToDo() {
    return seen.prepared().revertsNothing()
        ? "Nothing in the cluster can be reverted"
        : "There is nothing to do";
  }

  /** Describes how an undo affects the manifests, and which changes it can't revert. */
  private List<PlanView.NoteSection> noteSections() {
    List<String> remains =
        seen.prepared().remains().stream()
            .map(one ->
                userPlan
                    .filter()
                    .text(
                        one.subject()
                            + ": "
                            + one.what()
                            + "."
                            + (one.way().isEmpty() ? "" : " " + one.way())))
            .toList();
    List<String> edits =
        Stream.concat(
                seen.prepared().shownEdits().stream()
                    .filter(edit -> userPlan.filter().sees(edit.vmid()))
                    .map(edit -> name(edit.vmid()) + ": " + edit.words()),
                Stream.concat(
                    seen.prepared().shownObjectEdits().stream(),
                    seen.prepared().textLines().stream()
                        .filter(line ->
                            line.guests().stream().allMatch(vmid -> userPlan.filter().sees(vmid)))
                        .map(TextUndo.Line::text)))
            .toList();
    return Stream.of(
            new PlanView.NoteSection("Left out", leftOut()),
            new PlanView.NoteSection(
                request.switchesForGood() ? "Afterwards" : "Held afterwards", powerAfterwards()),
            new PlanView.NoteSection("Can’t be undone", remains),
            new PlanView.NoteSection(
                seen.commit().isEmpty()
                    ? "Reverted in the manifest afterwards"
                    : "Proposed in git afterwards",
                edits))
        .filter(one -> !one.lines().isEmpty())
        .toList();
  }

  private List<String> powerAfterwards() {
    List<String> names =
        PageRequests.against(request, seen.planned().desired()).stream()
            .filter(entry -> userPlan.planned().plan().stepsOf(entry.vmid()).findAny().isPresent())
            .map(entry -> name(entry.vmid()))
            .toList();
    if (request.switchesForGood()) {
      String how = seen.commit().isEmpty() ? "is saved in its entry." : "is proposed in git.";
      String state = request.power().word();
      return names.stream().map(name -> name + ": \"state\": \"" + state + "\" " + how).toList();
    }
    return names.isEmpty()
        ? List.of()
        : List.of(
            "PIVM keeps %s %s until %s, despite the manifest. You can still make changes meanwhile."
                .formatted(
                    NameList.some(names, MOST_NAMES),
                    request.action() == Action.START ? "on" : "off",
                    seen.dates().moment(PageRequests.until(request.detail(), seen.dates().now()))));
  }

  private List<String> leftOut() {
    var reasons = new TreeMap<>(seen.prepared().leftOut());
    reasons.keySet().removeIf(vmid -> !userPlan.filter().sees(vmid));
    reasons.replaceAll((_, reason) -> userPlan.filter().text(reason));
    return SameReasons.of(reasons, this::name, "are left out");
  }

  private String name(int vmid) {
    ObservedGuest guest = seen.planned().inventory().guest(vmid);
    return guest == null || guest.name().isEmpty() ? "guest " + vmid : guest.name();
  }

  /** Returns the results of the safety rails, along with the approvals that the user may give. */
  private List<RailCheck> rails() {
    List<RailCheck> rails =
        RailChecks.of(
            userPlan.planned().reviewed(),
            userPlan.filter()::sees,
            node -> rights.has("/nodes/" + node, "Sys.Audit"));
    List<PlanView.Question> asked =
        userPlan.parts().stream()
            .flatMap(part -> part.rows().stream())
            .map(PlanView.Row::question)
            .filter(Objects::nonNull)
            .toList();
    long may = asked.stream().filter(question -> question.why().isEmpty()).count();
    boolean all = may == asked.size();
    var person =
        new RailCheck(
            Rail.RIGHTS,
            all ? RailCheck.State.PASSED : RailCheck.State.FORBIDS,
            "you can give " + (all ? "all" : may + " of " + asked.size()) + " required approvals");
    return rails.stream()
        .map(one -> one.rail() == Rail.RIGHTS && !asked.isEmpty() ? one.and(person) : one)
        .map(one ->
            one.rail() == Rail.BLAST_RADIUS
                ? new RailCheck(
                    one.rail(),
                    RailCheck.State.PASSED,
                    "only the changes that you select are counted")
                : new RailCheck(one.rail(), one.state(), userPlan.filter().text(one.text())))
        .sorted(Comparator.comparing(RailCheck::state))
        .toList();
  }

  /**
   * True if at least part of the plan can be applied. A network change can only be applied as a
   * whole.
   */
  private boolean runs() {
    List<PlanReport.StepLine> steps = userPlan.report().steps();
    long blocked = steps.stream().filter(one -> one.state() == StepState.BLOCKED).count();
    return request.action() == Action.APPLY_NETWORK
        ? blocked == 0 && !steps.isEmpty()
        : blocked < steps.size();
  }

  private String title(boolean runs) {
    if (request.action() == Action.UNDO) {
      ObservedChange manual =
          ObservedChange.isId(request.object())
              ? seen.records().ask(ChangesQuery.one(request.object())).orElse(null)
              : null;
      if (manual != null) {
        return "Revert the change of " + manual.name();
      }
      return request.heading(
          seen.dates()
              .moment(PastRuns.start(PastRuns.find(seen.records(), request.object())).at()));
    }
    List<PlanView.Row> asked =
        userPlan.parts().stream()
            .filter(part -> part.kind() == Kind.ASKS)
            .flatMap(part -> part.rows().stream())
            .toList();
    int may =
        asked.stream()
            .filter(row -> row.question() != null && row.question().why().isEmpty())
            .mapToInt(PlanView.Row::size)
            .sum();
    int declined =
        userPlan.parts().stream()
            .filter(part -> part.kind() == Kind.DECLINED)
            .mapToInt(PlanView.Part::size)
            .sum();
    String answer =
        asked.isEmpty() && declined > 0
            ? CountedNouns.of(declined, "change was", "changes were") + " declined"
            : !asked.isEmpty()
                ? ClusterHeadline.asks(may, userPlan.open())
                    + names(asked.stream().map(PlanView.Row::line).toList())
                : runs
                    ? "Nothing needs your approval"
                    : userPlan.report().summary().blocked() > 0
                        ? "All changes are blocked"
                        : userPlan.report().held() > 0
                            ? CountedNouns.of(userPlan.report().held(), "guest is", "guests are")
                                + " held"
                            : userPlan.report().waiting().isEmpty()
                                ? nothingToDo()
                                : CountedNouns.of(
                                        userPlan.report().waiting().size(),
                                        "change waits",
                                        "changes wait")
                                    + " for a restart";
    int vmid = PageRequests.vmid(request);
    return request.isAll()
        ? answer
        : PageRequests.title(
            request, userPlan.filter().sees(vmid) ? seen.planned().inventory().guest(vmid) : null);
  }

  /** {@code : jenkins-old is destroyed, db-01 restarts}. */
  public static String names(List<PlanGroup.Line> asked) {
    if (asked.isEmpty()
        || asked.size() > MOST_NAMES
        || asked.stream().anyMatch(line -> line.word().isEmpty())) {
      return "";
    }
    return ": "
        + asked.stream()
            .map(line -> line.names() + " " + line.predicate())
            .collect(Collectors.joining(", "));
  }

  /**
   * Returns the reason why there is nothing to do: everything is in sync, or nothing can be
   * changed.
   */
  private String emptyReason() {
    if (request.action() == Action.UNDO && userPlan.report().isEmpty()) {
      return ObservedChange.isId(request.object())
          ? "Nothing of this change is left to undo."
          : "This run has no changes left to undo on the cluster.";
    }
    List<String> sentences = new ArrayList<>(seen.prepared().settled());
    userPlan.report().obstacles().forEach(one -> sentences.add(one.sentence()));
    String all = sentences.isEmpty() ? "" : String.join(". ", sentences) + ".";
    return !all.isEmpty()
        ? userPlan.filter().text(all)
        : !userPlan.filter().seesAll()
            ? "There is nothing to do for the guests that you can see."
            : !seen.next().manual().isEmpty()
                ? "What differs stays as it is until someone decides what to do with it."
                : userPlan.report().status();
  }
}
