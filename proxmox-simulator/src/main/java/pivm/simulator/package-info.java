/** A simulated Proxmox VE cluster that offers the same API as a real one. */
@NullMarked
package pivm.simulator;

import org.jspecify.annotations.NullMarked;
