/**
 * Runs reviewed plans as a graph of steps. Each step is recorded before it starts and after it
 * ends, and is sent only if the guest is in the expected state. If a run was killed or a response
 * was lost, PIVM determines the result of the affected calls from Proxmox's own records before it
 * sends anything else.
 *
 * <p>{@link pivm.engine.run.StepSchedule} and {@link pivm.engine.run.follow.Postcondition} are
 * pure; {@code StepRunner} executes one step; {@code CallSettler} finds out what such calls did.
 */
@NullMarked
package pivm.engine.run;

import org.jspecify.annotations.NullMarked;
