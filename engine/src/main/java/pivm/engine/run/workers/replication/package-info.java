/** Runs the replication jobs of a guest. */
@NullMarked
package pivm.engine.run.workers.replication;

import org.jspecify.annotations.NullMarked;
