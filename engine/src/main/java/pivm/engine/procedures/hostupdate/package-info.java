/**
 * Updates the nodes one after the other. PIVM backs up each node's configuration, upgrades the node
 * and restarts it if necessary. Work on the next node doesn't begin until the previous one is back,
 * healthy and part of the quorum.
 */
@NullMarked
package pivm.engine.procedures.hostupdate;

import org.jspecify.annotations.NullMarked;
