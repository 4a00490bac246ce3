/** Runs the replication jobs of a guest. */
@NullMarked
package pivm.engine.kinds.replication;

import org.jspecify.annotations.NullMarked;
