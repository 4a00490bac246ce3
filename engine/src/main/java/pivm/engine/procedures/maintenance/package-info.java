/**
 * Takes a node out of service by moving its guests away, and brings the node and its guests back.
 */
@NullMarked
package pivm.engine.procedures.maintenance;

import org.jspecify.annotations.NullMarked;
