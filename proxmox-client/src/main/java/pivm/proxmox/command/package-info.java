/** Accesses Proxmox VE by running its command-line tools as root on a node. */
@NullMarked
package pivm.proxmox.command;

import org.jspecify.annotations.NullMarked;
