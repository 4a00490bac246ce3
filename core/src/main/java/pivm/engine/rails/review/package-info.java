/**
 * Reviews a plan with all safety rails, collects the questions for the user, and checks steps again
 * before they run.
 *
 * <p>A problem with one guest only blocks the changes to that guest, unless the problem makes the
 * whole plan unreliable ({@code ReviewedPlan.stopped}).
 *
 * <p>The rails check the whole plan ({@code PlanReview}), and recheck each step just before it runs
 * ({@code StepRecheck}). Neither memory nor a closed window keeps a run from starting a guest that
 * it has stopped; {@code FormerMemory} lets a later run do so.
 *
 * <p>{@code Question}, {@code Answer} and {@code Hold} are shared by all front ends. {@code
 * PlanQuestions} asks the questions and checks the answers, {@code PlanApprovals} records and uses
 * the answers, and {@code AnswerStore} stores them. {@code ApprovalNeed} adds the approval rules
 * for AI assistants.
 *
 * <p>{@code PersonalSteps} widen access. No stored answer covers their writes: {@code
 * RequestApplier} gets an {@code OwnLogin} from its client, and {@code AccessWrites} sends them
 * with nothing else. {@code AccessBounds} judges their order ({@code AccessOrder}) and each write
 * ({@code AccessGuard}).
 */
@NullMarked
package pivm.engine.rails.review;

import org.jspecify.annotations.NullMarked;
