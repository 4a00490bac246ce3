/**
 * Restores guests: undoes a run, restores a backup, or re-creates a guest from its entry.
 *
 * <p>An undo is planned from the old values in the journal.
 */
@NullMarked
package pivm.engine.kinds.guest.restore;

import org.jspecify.annotations.NullMarked;
