/** Software-defined networking (pve-network, src/PVE/API2/Network). */
@NullMarked
package pivm.simulator.api.sdn;

import org.jspecify.annotations.NullMarked;
