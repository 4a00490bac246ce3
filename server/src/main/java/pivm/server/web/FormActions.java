package pivm.server.web;

import java.util.ArrayList;
import java.util.List;
import pivm.engine.model.action.Action;
import pivm.engine.rails.Answer;
import pivm.server.page.DraftPreview;
import pivm.server.service.AccessRefused;
import pivm.server.service.ClusterService;
import pivm.server.service.EditEnding;
import pivm.server.service.EntryEditRequest;
import pivm.server.service.LoggedInUser;
import pivm.server.service.PageRequest;
import pivm.server.service.PlanService.Submission;
import pivm.server.service.PlanView;
import pivm.server.service.RequestResult;
import pivm.server.service.ServiceUnavailable;

/** Performs the actions of submitted forms. */
record FormActions(ClusterService service) {
  static final String RUN = "/run";
  private static final String PLAN = "/plan";

  /** The prefix of the form fields for questions with several possible answers. */
  private static final String RESTART = "restart-";

  /**
   * The prefix of the form fields in which the user types a guest's name. If a field is left empty,
   * the change isn't approved.
   */
  private static final String TYPED = "type-";

  /** The prefix of the checkboxes that request a backup before the change. */
  private static final String BACKUP = "backup-";

  /**
   * The next page for the user.
   *
   * @param path empty if nothing was done
   * @param sentence the reason why nothing was done
   */
  record Next(String path, String sentence) {
    private static Next of(RequestResult answered, String path) {
      return new Next(answered.begun() ? path : "", answered.sentence());
    }
  }

  Next take(String path, FormData form, LoggedInUser visitor) {
    int vmid = PageViews.number(form.text("of"), 0);
    String guest = "/guests/" + vmid;
    return switch (path) {
      case "/do" -> begin(form, visitor);
      case "/propose" -> propose(form, visitor);
      case "/discard" ->
          Next.of(
              service.proposals().discard(visitor, form.text("of"), form.text("with")),
              "/proposals");
      case "/change" -> change(DeclarationForms.request(form, service, visitor), visitor);
      case "/apply" -> apply(form, visitor);
      case "/decline" ->
          Next.of(
              service
                  .plans()
                  .decline(
                      visitor,
                      form.all("question").stream()
                          .filter(question -> !question.isEmpty())
                          .toList()),
              PLAN);
      case "/withdraw" -> Next.of(service.plans().withdraw(visitor, form.text("question")), PLAN);
      case "/assistants" ->
          Next.of(service.stopAssistants(visitor, !form.text("do").equals("resume")), "/");
      case "/stop" ->
          Next.of(
              form.text("waiting").isEmpty()
                  ? service.runs().stop(visitor)
                  : service.runs().cancel(visitor, form.text("waiting")),
              RUN);
      case "/settle" ->
          Next.of(
              service.settleNetwork(visitor, form.text("of"), form.text("do").equals("keep")),
              "/networks");
      case "/hold" -> Next.of(service.guests().hold(visitor, vmid, form.text("with")), guest);
      case "/hold-all" -> Next.of(service.guests().holdAll(visitor, form.text("with")), "/");
      case "/release" -> Next.of(service.guests().release(visitor, vmid), guest);
      default -> {
        if (MaintenanceForms.serves(path)) {
          yield Next.of(
              new MaintenanceForms(service).take(path, form, visitor),
              MaintenanceForms.runs(form) ? RUN : path);
        }
        if (path.startsWith(PageViews.PLANS)) {
          yield answer(path.substring(PageViews.PLANS.length()), form, visitor);
        }
        throw AccessRefused.noPage();
      }
    };
  }

  private Next apply(FormData form, LoggedInUser visitor) {
    PageRequest request = PageViews.request(form);
    String plan = form.text("plan");
    List<Submission> answers = answers(form);
    boolean later =
        form.text("when").equals("window")
            || (!answers.isEmpty()
                && answers.stream().allMatch(one -> one.when() == Answer.When.WINDOW));
    if (later && !request.editsManifests()) {
      return Next.of(service.plans().approve(visitor, request, plan, answers), PLAN);
    }
    // A form without questions applies all changes that need no approval.
    String button = form.text("answer");
    boolean rest = button.equals("rest") || (button.isEmpty() && answers.isEmpty());
    return Next.of(service.plans().apply(visitor, request, plan, answers, rest), RUN);
  }

  private Next answer(String plan, FormData form, LoggedInUser visitor) {
    String seen = form.text("do").equals("approve") ? form.text("seen") : "";
    return Next.of(
        service.answerAssistant(
            visitor, plan, seen, form.all("typed"), !form.text("backup").isEmpty()),
        PageViews.PLANS + plan);
  }

  /** True if one change was declined, while others had been chosen but not sent yet. */
  static boolean leavesChoices(FormData form) {
    String declined = form.text("question");
    return !declined.isEmpty()
        && answers(form).stream().anyMatch(one -> !one.question().equals(declined));
  }

  private static List<Submission> answers(FormData form) {
    List<Submission> answers = new ArrayList<>();
    form.all("approve").forEach(question -> answers.add(now(question, "", form)));
    form.fields()
        .forEach((name, values) -> {
          if (name.startsWith(TYPED) && !values.getFirst().isBlank()) {
            answers.add(now(name.substring(TYPED.length()), values.getFirst(), form));
          }
          if (name.startsWith(RESTART) && !values.getFirst().equals("leave")) {
            Answer.When when =
                switch (values.getFirst()) {
                  case "now" -> Answer.When.NOW;
                  case "window" -> Answer.When.WINDOW;
                  case "later" -> Answer.When.LATER;
                  default ->
                      throw new AccessRefused(
                          false, "Choose when the guest should restart. Nothing was done.");
                };
            answers.add(new Submission(name.substring(RESTART.length()), when, "", false));
          }
        });
    return answers;
  }

  private static Submission now(String question, String typed, FormData form) {
    return new Submission(
        question, Answer.When.NOW, typed, !form.text(BACKUP + question).isEmpty());
  }

  /** Leads to an edit's plan if the user can apply it, and otherwise proposes it. */
  private Next change(EntryEditRequest request, LoggedInUser visitor) {
    return service.proposals().ending(visitor) == EditEnding.PROPOSE
        ? propose(request, visitor)
        : new Next(PageRequest.of(request).address(), "");
  }

  /** A refusal leads back to the form, if there is one. */
  private Next propose(FormData form, LoggedInUser visitor) {
    try {
      return propose(DeclarationForms.request(form, service, visitor), visitor);
    } catch (AccessRefused refused) {
      if (refused.unknown() || form.text(DraftPreview.PATH).isEmpty()) {
        throw refused;
      }
      return new Next("", refused.sentence());
    }
  }

  private Next propose(EntryEditRequest request, LoggedInUser visitor) {
    return service.proposals().ending(visitor) == EditEnding.APPLY
        ? new Next(PageRequest.of(request).address(), "")
        : Next.of(service.proposals().propose(visitor, request), "/proposals");
  }

  private PlanView plan(PageRequest request, LoggedInUser visitor) {
    try {
      return service.plans().plan(visitor, request);
    } catch (ServiceUnavailable away) {
      throw new AccessRefused(false, away.sentence() + " Nothing was done.");
    }
  }

  /**
   * A request that needs no approval starts immediately; otherwise, the plan is shown with its
   * questions.
   */
  private Next begin(FormData form, LoggedInUser visitor) {
    PageRequest request = PageViews.request(form);
    // Applying a stopped entry would shut the guest down.
    if (request.switchesForGood() && request.action() != Action.POWER_OFF) {
      String state = request.power().word();
      int vmid = PageViews.number(request.object(), 0);
      return propose(
          new EntryEditRequest(EntryEditRequest.Kind.SET, vmid, List.of("state=" + state), ""),
          visitor);
    }
    PlanView plan;
    try {
      plan = plan(request, visitor);
    } catch (AccessRefused refused) {
      if (request.withoutOptions().equals(request)) {
        throw refused;
      }
      // The plan's page shows the reason beside what was typed.
      return new Next(request.address(), "");
    }
    return plan.plain()
        ? Next.of(service.plans().apply(visitor, request, plan.id(), List.of(), true), RUN)
        : new Next(request.address(), "");
  }
}
