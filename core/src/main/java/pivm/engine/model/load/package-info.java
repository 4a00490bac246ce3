/** The load of guests and nodes, from the statistics that Proxmox records. */
@NullMarked
package pivm.engine.model.load;

import org.jspecify.annotations.NullMarked;
