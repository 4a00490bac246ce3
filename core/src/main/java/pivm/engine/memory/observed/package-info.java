/**
 * Observed changes: what differs between two readings of a cluster, and wasn't PIVM's doing. What
 * wasn't read is never a change, and no value here is a secret or a note.
 */
@NullMarked
package pivm.engine.memory.observed;

import org.jspecify.annotations.NullMarked;
