/** Keeps recent readings of a cluster, so that a page does not wait for Proxmox. */
@NullMarked
package pivm.server.manager.cache;

import org.jspecify.annotations.NullMarked;
