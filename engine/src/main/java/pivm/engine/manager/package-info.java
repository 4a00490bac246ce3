/**
 * The manager of a cluster. It receives a {@link pivm.engine.manager.request.Request}, plans the
 * changes, asks for approval through the caller's {@link pivm.engine.manager.ApplyClient}, applies
 * the plan and verifies the result.
 */
@NullMarked
package pivm.engine.manager;

import org.jspecify.annotations.NullMarked;
