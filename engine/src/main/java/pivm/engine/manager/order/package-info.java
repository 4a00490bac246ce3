/**
 * Stored plans, from the order that somebody gives to the result of its run.
 *
 * <p>What waits for an approval or a start time is a {@code PlanRecord}: a list of {@code Order}s,
 * each a task, some edits or a request. An approval grants each order a {@code PlanEffect}, which
 * has a fingerprint for every object. {@code PlanRun} waits for the plan's turn, plans each order
 * again and runs it if the grant covers what is left to do; {@code ScheduledPlans} does that for
 * plans that are due. {@code RequestApplier} plans and asks before it takes its {@code Turn}, and
 * passes every run through the {@code AssistantGate}.
 *
 * <p>An approval applies to one object. One for the maintenance window lasts until that window
 * closes, and {@code WindowRestarts} gives it a scheduled plan.
 */
@NullMarked
package pivm.engine.manager.order;

import org.jspecify.annotations.NullMarked;
