/**
 * Applies one request. {@code RequestApplier} plans, and asks through the caller's {@code
 * ApplyClient}, before it takes its {@code Turn}. Every run passes the {@code AssistantGate}.
 *
 * <p>{@code HealthRollback} reverts changes that break a guest. An unreachable guest doesn't count
 * as broken.
 */
@NullMarked
package pivm.engine.orders.apply;

import org.jspecify.annotations.NullMarked;
