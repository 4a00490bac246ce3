package pivm.server.manager.assistant;

import java.io.IOException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.answers.records.PlanQueries;
import pivm.engine.answers.records.RunQueries;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.connect.OwnLogin;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.orders.Manager;
import pivm.engine.orders.OrderDraft;
import pivm.engine.orders.PlanDraft;
import pivm.engine.orders.PlanNotes;
import pivm.engine.orders.apply.LoginNeed;
import pivm.engine.orders.assistant.UserRights;
import pivm.engine.orders.edit.FileTexts;
import pivm.engine.orders.records.DeclinePlan;
import pivm.engine.orders.records.StoredPlans;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.plan.stored.Order;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanRecord.State;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Question;
import pivm.engine.rails.backup.BackupFirst;
import pivm.engine.report.DateText;
import pivm.engine.report.plan.ConsequenceLine;
import pivm.engine.report.plan.PlanGroup;
import pivm.engine.report.root.RootEffect;
import pivm.proxmox.ProxmoxException;
import pivm.server.manager.ManagerFactory;
import pivm.server.manager.UserLookup;
import pivm.server.manager.plan.PlanFilter;
import pivm.server.manager.plan.PlanPicture;
import pivm.server.manager.run.RunStarter;
import pivm.server.service.AccessRefused;
import pivm.server.service.AssistantPlan;
import pivm.server.service.AssistantPlan.Effect;
import pivm.server.service.LoggedInUser;
import pivm.server.service.RequestResult;

/**
 * Shows the plans of AI assistants to the people who approve or decline them. Each plan is
 * recomputed before it is shown and again before it is approved, so that an approval covers exactly
 * what was shown.
 */
public record AssistantPlans(ManagerFactory managers, UserLookup visitors, RunStarter starter) {
  private static final int DIGITS = 12;
  private static final String CUT_OFF =
      "This plan was started, but its run is no longer active. The history shows which changes were made.";

  /** A user who views a plan or answers it. */
  private record Person(LoggedInUser visitor, AccessRights rights) {
    Actor actor() {
      return new Actor.Human(visitor.user());
    }
  }

  private interface PlanAction<T> {
    T of(Manager manager, PlanRecord stored) throws IOException, InterruptedException;
  }

  private <T> T use(Person person, String id, PlanAction<T> use) {
    try {
      return managers.as(
          person.visitor(),
          manager ->
              use.of(
                  manager,
                  manager
                      .records()
                      .ask(PlanQueries.reviewable(id), new Visibility(person.rights()))
                      .orElseThrow(() ->
                          new AccessRefused(
                              false,
                              "This plan no longer exists, or you don't have permission to see everything it"
                                  + " affects. Plans are kept for 7 days."))));
    } catch (PivmException failure) {
      throw AccessRefused.of(failure);
    } catch (ProxmoxException away) {
      throw new AccessRefused(false, "Proxmox can't be reached: " + away.getMessage());
    }
  }

  public AssistantPlan plan(LoggedInUser visitor, AccessRights rights, String id) {
    var person = new Person(visitor, rights);
    return use(
        person,
        id,
        (manager, stored) -> {
          if (stored.state() != State.OPEN || stored.approved()) {
            boolean ended =
                stored.state() == State.RUNNING && manager.ask(RunQueries.inProgress()).isEmpty();
            if (starter.isQueued(stored.id()) && stored.state() == State.OPEN) {
              return view(stored, "It is being applied.", null);
            }
            return view(stored, ended ? CUT_OFF : state(stored), null);
          }
          try (PlanDraft draft = manager.ask(PlanDraft.toApprove(stored))) {
            String why = draft.whyChanged(stored);
            if (why != null) {
              boolean waited = manager.carryOut(StoredPlans.end(stored, why));
              PlanRecord now = manager.ask(PlanQueries.current(stored));
              return view(
                  now, waited ? why + " Ask the assistant to plan again." : state(now), null);
            }
            return view(stored, "", effect(manager, draft, stored, person));
          }
        });
  }

  private static AssistantPlan view(PlanRecord stored, String state, @Nullable Effect effect) {
    return new AssistantPlan(
        stored.id(),
        by(stored),
        stored.withoutTexts(stored.words()),
        stored.at(),
        stored.withoutTexts(state),
        stored.run(),
        stored.isScheduled(),
        effect);
  }

  static String by(PlanRecord stored) {
    return Actor.parse(stored.by()) instanceof Actor.Assistant(String client)
        ? client
        : stored.actor().displayName();
  }

  private static String state(PlanRecord stored) {
    return switch (stored.state()) {
      case OPEN ->
          stored.approver()
              + " has approved it. "
              + (stored.order().start() == null
                  ? "The assistant can now apply the plan, but only once."
                  : "The plan starts automatically at that time.");
      case RUNNING -> "It is being applied.";
      case DONE -> "It is applied.";
      case FAILED ->
          stored.run().isEmpty()
              ? "It could not be applied."
              : "Only part of the plan could be applied.";
      case STALE -> stored.resultText();
      case PROPOSED -> "It is waiting to be merged: " + stored.resultText();
      case DECLINED -> stored.resultText() + " Nothing was done.";
    };
  }

  private static Effect effect(Manager manager, PlanDraft draft, PlanRecord stored, Person person) {
    List<PlanGroup> groups = new ArrayList<>();
    List<ConsequenceLine> consequences = new ArrayList<>();
    List<RootEffect> asRoot = new ArrayList<>();
    List<String> questions = new ArrayList<>();
    List<String> notes = new ArrayList<>();
    List<String> lines = new ArrayList<>();
    List<String> ofGuests = new ArrayList<>();
    for (OrderDraft order : draft.orders()) {
      List<String> own = new ArrayList<>(PlanNotes.of(order));
      PreparedPlan prepared = order.prepared();
      if (prepared != null) {
        PlanningResult planned = prepared.planned();
        var dates = new DateText(ZoneId.systemDefault(), manager.time().now(), false);
        // The requested change may require moving other guests.
        var filter = new PlanFilter(planned, person.rights());
        groups.addAll(filter.groups(planned.report(), dates));
        consequences.addAll(filter.consequences(planned));
        asRoot.addAll(filter.rootEffects(planned));
        planned.questions().forEach(one -> questions.add(filter.text(one.question())));
        own.addAll(0, prepared.settled().stream().map(one -> one + ".").toList());
        own.replaceAll(filter::text);
      }
      notes.addAll(own);
      // A line of a manifest may name any guest.
      if (new Visibility(person.rights()).seesEverything()) {
        lines.addAll(
            person.rights().everything()
                ? order.lines()
                : FileTexts.without(order.lines(), order.order()));
      }
      if (!person.rights().everything() && !writesForRoot(order.order())) {
        ofGuests.addAll(FileTexts.ofGuests(order.order(), person.rights()));
      }
    }
    List<PreparedPlan> prepared = draft.prepared();
    return new Effect(
        groups,
        consequences,
        prepared.stream().map(one -> PlanPicture.of(one.planned(), person.rights())).toList(),
        asRoot,
        Stream.concat(PlanFilter.manifestLines(lines, person.rights()).stream(), ofGuests.stream())
            .toList(),
        PlanNotes.permanent(draft),
        notes,
        manager.ask(LoginNeed.of(prepared)).sendsChanges()
            ? PlanNotes.AT_ONCE
            : PlanNotes.onceApproved(stored.workspace(manager.workspace()), stored),
        questions,
        lost(prepared),
        backup(prepared),
        seen(draft, stored),
        against(draft, stored, person));
  }

  /** True if it writes a hook, or a node's file or script, which only root approves and reads. */
  private static boolean writesForRoot(Order order) {
    return order.edits().stream()
        .anyMatch(edit ->
            !edit.files().isEmpty() && (!edit.isOfGuests() || edit.fields().contains("hook")));
  }

  /** Says why the person can't approve the plan; empty if they can. */
  private static String against(PlanDraft draft, PlanRecord stored, Person person) {
    String against = draft.forbidden(new UserRights(person.visitor().user(), person.rights()));
    String why =
        against.isEmpty() && !stored.approved()
            ? Objects.toString(draft.whyBlocked(stored), "")
            : against;
    if (why.isEmpty() && !stored.approved() && draft.next().lacksSecrets()) {
      why =
          "It needs a secret, which this page can't ask for. Approve it in a terminal: pivm approve "
              + stored.id();
    }
    for (PreparedPlan prepared : draft.prepared()) {
      why = why.isEmpty() ? prepared.planned().lockOut(person.visitor().browser()) : why;
      why = new PlanFilter(prepared.planned(), person.rights()).text(why);
    }
    return why;
  }

  /**
   * Returns a fingerprint of the displayed plan, based only on its changes and the data that it
   * destroys.
   */
  private static String seen(PlanDraft draft, PlanRecord stored) {
    List<String> keys = questions(draft.prepared()).map(Question::key).sorted().toList();
    return TextDigest.of(
        draft.id(stored.user()) + keys + draft.orders().stream().map(OrderDraft::lines).toList(),
        DIGITS);
  }

  private static Stream<Question> questions(List<PreparedPlan> prepared) {
    return prepared.stream().flatMap(one -> one.planned().questions().stream());
  }

  /** Returns the backup offer. The user's answer applies to all data that the plan destroys. */
  private static BackupFirst.@Nullable Offer backup(List<PreparedPlan> prepared) {
    List<BackupFirst.Offer> offers = List.copyOf(offers(prepared).values());
    if (offers.isEmpty()) {
      return null;
    }
    String terms =
        offers.stream()
            .filter(BackupFirst.Offer::possible)
            .map(BackupFirst.Offer::terms)
            .collect(Collectors.joining(" "));
    return new BackupFirst.Offer(terms, terms.isEmpty() ? offers.getFirst().refusal() : "");
  }

  /** Returns the questions about data that can be backed up before it is destroyed. */
  private static Map<Question, BackupFirst.Offer> offers(List<PreparedPlan> prepared) {
    var offers = new LinkedHashMap<Question, BackupFirst.Offer>();
    for (PreparedPlan one : prepared) {
      one.planned()
          .questions()
          .forEach(question ->
              offers.computeIfAbsent(
                  question, _ -> BackupFirst.offer(question, one.planned().request())));
    }
    return offers;
  }

  /** Returns the names of the guests that would lose data; the approver has to type these names. */
  private static List<String> lost(List<PreparedPlan> prepared) {
    return questions(prepared).filter(Question::takesName).map(Question::name).distinct().toList();
  }

  /** Approves each change for which the user typed the guest's name. */
  private static List<Answer> answers(
      List<PreparedPlan> prepared, List<String> typed, boolean backup) {
    return questions(prepared)
        .flatMap(question ->
            typed.stream()
                .filter(question::isApprovedBy)
                .limit(1)
                .map(name -> Answer.typed(question, Answer.When.NOW, name).withBackup(backup)))
        .toList();
  }

  /**
   * Approves a plan as it was shown.
   *
   * @param seen identifies the shown plan
   * @param typed names of guests whose data is lost
   * @param backup true to back up those guests first
   */
  public RequestResult approve(
      LoggedInUser visitor,
      AccessRights rights,
      String id,
      String seen,
      List<String> typed,
      boolean backup) {
    var person = new Person(visitor, rights);
    return use(
        person,
        id,
        (manager, stored) -> {
          if (stored.state() != State.OPEN || stored.approved()) {
            return new RequestResult(false, "It can no longer be approved. " + state(stored));
          }
          try (PlanDraft draft = manager.ask(PlanDraft.toApprove(stored))) {
            if (!seen(draft, stored).equals(seen)) {
              return new RequestResult(
                  false,
                  "The plan has changed since it was shown. Nothing was approved; review"
                      + " it again.");
            }
            String against = against(draft, stored, person);
            if (!against.isEmpty()) {
              return new RequestResult(false, against + " Nothing was approved.");
            }
            List<Answer> answers = answers(draft.prepared(), typed, backup);
            Question missing = Answer.firstUntyped(questions(draft.prepared()).toList(), answers);
            if (missing != null) {
              return new RequestResult(
                  false,
                  "Type the name "
                      + missing.name()
                      + " to approve the loss of its data. Nothing was approved.");
            }
            return approve(manager, draft, stored, person, answers);
          }
        });
  }

  private RequestResult approve(
      Manager manager, PlanDraft draft, PlanRecord stored, Person person, List<Answer> answers) {
    OwnLogin login =
        manager.ask(LoginNeed.of(draft.prepared())).sendsChanges()
            ? visitors.ownLogin(person.visitor())
            : null;
    if (!draft.approve(stored, person.actor(), answers)) {
      return new RequestResult(
          false, "The plan has just been withdrawn, replaced or started. Nothing was approved.");
    }
    if (login == null) {
      return new RequestResult(
          true, PlanNotes.onceApproved(stored.workspace(manager.workspace()), stored));
    }
    starter.startInPerson(stored, login);
    return new RequestResult(true, PlanNotes.AT_ONCE);
  }

  /**
   * Declines a plan, or cancels it if it is scheduled. Declining an unanswered plan is harmless, so
   * everyone who can see it may do so. Cancelling overrules an approval, so it requires the same
   * permissions as approving.
   */
  public RequestResult decline(LoggedInUser visitor, AccessRights rights, String id) {
    var person = new Person(visitor, rights);
    return use(
        person,
        id,
        (manager, stored) -> {
          // A user with all permissions can also cancel a plan that can no longer be computed.
          if (stored.state() == State.OPEN && stored.approved() && !rights.everything()) {
            try (PlanDraft draft = manager.ask(PlanDraft.toApprove(stored))) {
              String against = against(draft, stored, person);
              if (!against.isEmpty()) {
                return new RequestResult(false, against + " Nothing was cancelled.");
              }
            }
          }
          return switch (manager.carryOut(new DeclinePlan(stored))) {
            case DECLINED -> new RequestResult(true, "Declined.");
            case CANCELLED -> new RequestResult(true, "Cancelled.");
            case TOO_LATE -> {
              PlanRecord now = manager.ask(PlanQueries.current(stored));
              yield new RequestResult(false, "It can no longer be declined. " + state(now));
            }
          };
        });
  }
}
