/** Decides which of the changes that were made in Proxmox are written to the manifests. */
@NullMarked
package pivm.engine.kinds.keep;

import org.jspecify.annotations.NullMarked;
