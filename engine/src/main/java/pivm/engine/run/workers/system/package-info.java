/** Reads and changes the nodes' own system through a root shell. */
@NullMarked
package pivm.engine.run.workers.system;

import org.jspecify.annotations.NullMarked;
