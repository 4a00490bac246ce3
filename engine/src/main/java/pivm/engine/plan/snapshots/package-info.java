/**
 * Takes and prunes the snapshots that {@code keep_snapshots} declares, and finds schedules that
 * don't work.
 *
 * <p>The field is the approval, so a round has no plan, and leaves no journal. All that it must
 * know is in the snapshots themselves, so any manager can go on where another was killed. {@link
 * pivm.engine.plan.snapshots.RoundNotes} only save calls, and give troubles their reasons.
 */
@NullMarked
package pivm.engine.plan.snapshots;

import org.jspecify.annotations.NullMarked;
