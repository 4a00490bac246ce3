/** Restores guests: undoes a run, restores a backup, or re-creates a guest from its entry. */
@NullMarked
package pivm.engine.kinds.guest.restore;

import org.jspecify.annotations.NullMarked;
