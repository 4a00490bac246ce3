/**
 * Updates the nodes one after the other. Each node is archived, upgraded and, if necessary,
 * restarted. Work on the next node doesn't begin until the previous one is back, healthy and part
 * of the quorum.
 */
@NullMarked
package pivm.engine.kinds.nodeupdate;

import org.jspecify.annotations.NullMarked;
