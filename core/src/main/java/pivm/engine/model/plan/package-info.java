/**
 * Plans, which consist of typed changes and the ordered steps that apply those changes. This
 * package does no I/O.
 *
 * <p>An {@code Address} identifies an object, a {@code Subject} adds the words that name it, and a
 * {@code StepId} tells what a step acts on. Nothing takes a subject, a sentence or a step's id
 * apart, unless a journal has nothing else.
 *
 * <p>A request can be limited to {@code RequestedFields}, such as those that a commit touches
 * ({@code ManifestDifference}). Planners leave every other difference alone, and note it in the
 * plan ({@code ManualChanges}).
 *
 * <p>A {@code Fingerprint} decides whether a plan is still what was approved. It hashes the stored
 * data of operations and the {@code facts} of changes and losses, never sentences, so questions and
 * notes can be reworded. If a note or question names something that isn't in the operation, add it
 * to the facts too.
 *
 * <p>A step runs once all the steps in its {@code after} list have succeeded; {@code NeedsOrdering}
 * extends that list according to each guest's {@code needs} ({@code StartOrder}). A stage ({@code
 * Step.inStage}) waits for the earlier stages to end, whether or not they succeed.
 *
 * <p>A family's transaction is one step ({@code CommitOperation}). The objects' own steps follow it
 * and carry the approvals; together they are one {@code Step.unit}.
 *
 * <p>Journals and fingerprints use the same names for an operation's members. To rename a
 * component, list its old name in {@code JournalNames}. A new component goes last; its default
 * (null, false, 0, no elements) changes no fingerprint.
 *
 * <p>The phrases in {@code ManifestPermission} and the backup notes in {@code BackupPurpose} are
 * stored too, so don't reword them.
 */
@NullMarked
package pivm.engine.model.plan;

import org.jspecify.annotations.NullMarked;
