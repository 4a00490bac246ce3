/** Software-defined networks (pve-network, {@code src/PVE/API2/Network/SDN}). */
@NullMarked
package pivm.engine.kinds.datacenter.sdn;

import org.jspecify.annotations.NullMarked;
