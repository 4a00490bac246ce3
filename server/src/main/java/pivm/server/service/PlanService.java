package pivm.server.service;

import java.util.List;
import pivm.engine.rails.Answer;

/** Shows the plans of a cluster and accepts the answers to their questions. */
public interface PlanService {

  /** Returns the plan for a request. */
  PlanView plan(LoggedInUser visitor, PageRequest request);

  /**
   * Records the user's approvals for a displayed plan, and then applies the plan.
   *
   * @param plan the id of the plan; if the plan has changed, nothing is approved
   * @param answers changes whose questions have no answer are left out
   * @param rest true to also apply all changes that need no approval; this always happens for a
   *     request about a single object
   * @return the page of the run, or the reason why none was started
   */
  RequestResult apply(
      LoggedInUser visitor,
      PageRequest request,
      String plan,
      List<Submission> answers,
      boolean rest);

  /**
   * Records approvals as {@link #apply} does, but the changes are made in the next maintenance
   * window.
   */
  RequestResult approve(
      LoggedInUser visitor, PageRequest request, String plan, List<Submission> answers);

  /**
   * Declines changes in the full plan. PIVM only asks for approval again if a different change is
   * planned.
   *
   * @param questions the questions' IDs; empty for all that the user may answer
   */
  RequestResult decline(LoggedInUser visitor, List<String> questions);

  /** Withdraws the approvals or the declines of one line of the plan. */
  RequestResult withdraw(LoggedInUser visitor, String question);

  /**
   * An answer to a question, as submitted by the page. Questions without an answer are left out.
   *
   * @param question the question's ID on the page
   * @param when when to apply the change: normally now; a restart can also wait for the next
   *     maintenance window or be left for later
   * @param typed the name that the user typed to approve a loss of data
   * @param backup true if a backup is made before anything is destroyed
   */
  record Submission(String question, Answer.When when, String typed, boolean backup) {}
}
