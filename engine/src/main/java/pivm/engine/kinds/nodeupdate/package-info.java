/**
 * Host update: archives, upgrades and, if needed, restarts one node after the other. The next node
 * isn't started until the previous one is back, healthy and part of the quorum.
 */
@NullMarked
package pivm.engine.kinds.nodeupdate;

import org.jspecify.annotations.NullMarked;
