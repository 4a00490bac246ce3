/**
 * Reads and restarts a single node, and checks its services and Ceph. Maintenance and host updates
 * are built on this package.
 */
@NullMarked
package pivm.engine.procedures.node;

import org.jspecify.annotations.NullMarked;
