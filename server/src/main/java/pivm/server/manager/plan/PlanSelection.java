package pivm.server.manager.plan;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.plan.Fingerprint;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Hold;
import pivm.engine.rails.Question;
import pivm.server.service.PlanService.Submission;

/**
 * The part of a plan that a user selected. Only this part is applied, exactly as it was shown.
 *
 * @param done the changes to each guest, by VMID
 * @param steps selected steps that don't concern a guest, by id
 * @param answers the answers, by the question's key
 */
public record PlanSelection(
    SortedMap<Integer, String> done,
    SortedMap<String, Fingerprint> steps,
    SortedMap<String, Submission> answers) {

  public PlanSelection {
    done = Collections.unmodifiableSortedMap(new TreeMap<>(done));
    steps = Collections.unmodifiableSortedMap(new TreeMap<>(steps));
    answers = Collections.unmodifiableSortedMap(new TreeMap<>(answers));
  }

  /**
   * @param chosen ids of the selected steps. If a guest is affected, all of its steps are included
   */
  public static PlanSelection of(
      PlanningResult shown, SortedSet<String> chosen, SortedMap<String, Submission> answers) {
    var done = new TreeMap<Integer, String>();
    var others = new TreeMap<String, Fingerprint>();
    Plan plan = shown.request().plan();
    for (Step step : plan.steps()) {
      if (chosen.contains(step.id()) && step.onGuest()) {
        done.computeIfAbsent(step.vmid(), vmid -> done(shown, vmid));
      } else if (chosen.contains(step.id())) {
        others.put(step.id(), Fingerprint.of(step));
      }
    }
    return new PlanSelection(done, others, answers);
  }

  /**
   * Identifies the changes to a guest. A new guest is identified by its entry, because each plan
   * may choose a different node.
   */
  private static String done(PlanningResult planned, int vmid) {
    if (planned.inventory().guest(vmid) == null) {
      DesiredGuest entry = planned.desired().guest(vmid);
      return entry == null ? "new" : "new " + Hold.entry(entry);
    }
    return Fingerprint.of(planned.request().plan().stepsOf(vmid).toList()).text();
  }

  public boolean isEmpty() {
    return done.isEmpty() && steps.isEmpty();
  }

  /**
   * True if a later plan makes the same changes to the selected objects, and asks the same
   * questions.
   */
  public boolean fits(PlanningResult now) {
    return done.entrySet().stream().allMatch(one -> done(now, one.getKey()).equals(one.getValue()))
        && now.request().plan().steps().stream()
            .filter(step -> steps.containsKey(step.id()))
            .map(Fingerprint::of)
            .toList()
            .containsAll(steps.values())
        && questions(now).stream().map(Question::key).toList().containsAll(answers.keySet());
  }

  private static List<Question> questions(PlanningResult planned) {
    return planned.reviewed().openConfirmations().stream()
        .filter(one -> !one.isAboutWholePlan())
        .toList();
  }

  /**
   * Returns the steps to leave out: those that wait for the maintenance window, and unselected
   * steps that no selected step depends on.
   */
  public SortedSet<String> leftOut(PlanningResult planned) {
    var later = new HashSet<String>();
    forWindow(planned).forEach(one -> later.addAll(one.question().steps()));
    var left = new TreeSet<String>();
    var needed = new HashSet<String>();
    List<Step> all = planned.request().plan().steps();
    Map<String, Step> byId = all.stream().collect(Collectors.toMap(Step::id, one -> one));
    for (Step step : all.reversed()) {
      boolean chosen =
          step.onGuest()
              ? done.containsKey(step.vmid())
              : steps.containsKey(step.id()) || needed.contains(step.id());
      if (chosen && !later.contains(step.id())) {
        step.after().stream()
            .flatMap(id -> Stream.ofNullable(byId.get(id)))
            .filter(earlier -> earlier.node().equals(step.node()) || !step.followsInTurn(earlier))
            .forEach(earlier -> needed.add(earlier.id()));
      } else {
        left.add(step.id());
      }
    }
    return left;
  }

  /** Returns the approvals for the next maintenance window. */
  public List<Answer> forWindow(PlanningResult planned) {
    var approvals = new ArrayList<Answer>();
    for (Question one : questions(planned)) {
      Submission submission = answers.get(one.key());
      if (submission != null && waitsForWindow(submission)) {
        approvals.add(Answer.typed(one, submission.when(), submission.typed()));
      }
    }
    return approvals;
  }

  private static boolean waitsForWindow(Submission submission) {
    return submission.when() == Answer.When.WINDOW;
  }

  /**
   * Returns the answers for a plan that has been reduced to the user's selection. Since the user
   * selected each guest, the selection also counts as approval for changing that many guests at
   * once.
   */
  public List<Answer> given(PlanningResult chosen) {
    var given = new ArrayList<Answer>();
    var open = questions(chosen);
    for (Question one : open) {
      Submission submission = answers.get(one.key());
      if (submission != null && !waitsForWindow(submission)) {
        given.add(
            Answer.typed(one, submission.when(), submission.typed())
                .withBackup(submission.backup()));
      }
    }
    for (Question single : chosen.reviewed().singleConfirmations()) {
      if (!open.contains(single) && !single.takesName()) {
        given.add(Answer.now(single));
      }
    }
    return given;
  }
}
