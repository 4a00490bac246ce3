/**
 * Takes an order from its draft to its finish.
 *
 * <p>{@code PlanRun} waits for a stored plan's turn, plans each order again and runs it if the
 * grant covers what is left to do; {@code ScheduledPlans} does that for plans that are due.
 *
 * <p>An action that outdates an entry holds its guest ({@code ActionHolds}) until {@code Finishing}
 * has updated the entry, so that nothing reverts it after a crash.
 */
@NullMarked
package pivm.engine.orders;

import org.jspecify.annotations.NullMarked;
