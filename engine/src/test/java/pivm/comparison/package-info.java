/**
 * Compares the simulator with a real Proxmox VE. Seeded sequences of calls are sent to the real
 * cluster and recorded; each recording is then replayed on a simulator with the same nodes and
 * storages.
 */
@NullMarked
package pivm.comparison;

import org.jspecify.annotations.NullMarked;
