/** Enlarges file systems in VMs. */
@NullMarked
package pivm.engine.workers.filesystem;

import org.jspecify.annotations.NullMarked;
