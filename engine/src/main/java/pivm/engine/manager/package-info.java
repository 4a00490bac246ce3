/**
 * The manager of a cluster. It receives a {@link pivm.engine.request.Request}, plans the changes,
 * asks for approval through the caller's {@link pivm.engine.manager.ApplyClient}, applies the plan
 * and verifies the result.
 *
 * <p>An action that outdates an entry holds its guest ({@code ActionHolds}) until {@code Finishing}
 * has updated the entry, so that nothing reverts it after a crash.
 */
@NullMarked
package pivm.engine.manager;

import org.jspecify.annotations.NullMarked;
