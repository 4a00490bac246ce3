/**
 * Runs reviewed plans as a graph of steps. Each step is recorded before it starts and after it
 * ends, and is sent only if the guest is in the expected state. If a run was killed or a response
 * was lost, PIVM determines the result of the affected calls from Proxmox's own records before it
 * sends anything else.
 *
 * <p>{@link pivm.engine.run.StepSchedule} and {@link pivm.engine.run.follow.Postcondition} are
 * pure; {@code StepRunner} executes one step; {@code CallSettler} finds out what such calls did.
 *
 * <p>A guest is identified by its VMID. Before each step, PIVM looks up which node the guest is on.
 *
 * <p>The journal records each step before and after it runs. After a crash, {@code RunResumer}
 * settles the unfinished ones.
 *
 * <p>An API call is retried only if the previous attempt is known to have had no effect ({@code
 * CallRunner}, {@code CallSettler}, {@code Postcondition}). Only {@code CallSender} sends calls
 * that change guests; a worker passes them to {@code WorkContext.run}, and waits with {@code
 * WorkContext.await}.
 *
 * <p>Config changes carry the digest of the config that the plan is based on, so Proxmox rejects
 * them if someone else has edited the guest ({@code BasisTracker}).
 */
@NullMarked
package pivm.engine.run;

import org.jspecify.annotations.NullMarked;
