/** Enlarges file systems in VMs. */
@NullMarked
package pivm.engine.kinds.filesystem;

import org.jspecify.annotations.NullMarked;
