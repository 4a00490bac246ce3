/**
 * The firewall's configuration. Every call reads and writes the text of a file, as in Proxmox,
 * which is what normalises values. No packets are evaluated.
 */
@NullMarked
package pivm.simulator.api.firewall;

import org.jspecify.annotations.NullMarked;
