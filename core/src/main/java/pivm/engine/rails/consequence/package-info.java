/**
 * Finds the consequences of a plan, by asking the same questions about the state before and after
 * it.
 *
 * <p>Each operation states its effect on the {@code Inventory} once, in {@code PredictedState}.
 * {@code Consequences} asks the same questions before and after a plan. Each question has one
 * implementation: {@code GuestJobs} (backups), {@code StartCheck} and {@code MoveCheck} (where a
 * guest can run), {@code NodeFailures}, {@code Dependencies}, {@code WayBack} (snapshots) and
 * {@code IntendedRestore}. A fact that wasn't read is unknown, never "no". {@code PredictionCheck}
 * compares the prediction with the cluster after the end-to-end tests' runs.
 *
 * <p>A {@code ClusterComparison} asks a question that relates several objects, and can block a
 * change: who reaches what ({@code ClusterNetwork}, which turns rules into exact sets of packets),
 * and who may do what ({@code AccessEvaluator}). {@code ClusterReview} also judges the part of a
 * plan that would run while the rest waits.
 */
@NullMarked
package pivm.engine.rails.consequence;

import org.jspecify.annotations.NullMarked;
