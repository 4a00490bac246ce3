/** Finds the changes that were made in Proxmox, and the edits that write them to the manifests. */
@NullMarked
package pivm.engine.orders.keep;

import org.jspecify.annotations.NullMarked;
