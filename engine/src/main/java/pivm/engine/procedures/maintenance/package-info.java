/**
 * Takes a node out of service by moving its guests away, and brings the node and its guests back.
 *
 * <p>A drain is one step for each guest ({@code DrainSteps}). The step that opens it carries the
 * approval, and the step that closes it runs whether or not they succeed ({@code Step.despite}).
 * Maintenance, host updates and a node's reboot share these steps.
 */
@NullMarked
package pivm.engine.procedures.maintenance;

import org.jspecify.annotations.NullMarked;
