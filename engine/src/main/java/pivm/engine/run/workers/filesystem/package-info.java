/** Enlarges file systems in VMs. */
@NullMarked
package pivm.engine.run.workers.filesystem;

import org.jspecify.annotations.NullMarked;
