/**
 * Orders, and the plans that wait for an approval or a start time.
 *
 * <p>A {@code PlanRecord} is a list of {@code Order}s, each a task, some edits or a request. An
 * approval grants each order a {@code PlanEffect}, which has a fingerprint for every object.
 *
 * <p>An approval applies to one object. One for the maintenance window lasts until that window
 * closes, and {@code WindowRestarts} gives it a scheduled plan.
 */
@NullMarked
package pivm.engine.plan.stored;

import org.jspecify.annotations.NullMarked;
