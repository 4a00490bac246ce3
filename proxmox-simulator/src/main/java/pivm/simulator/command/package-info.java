/**
 * Simulates what root can use on a node: the {@code qm}, {@code pct}, {@code pvesh}, {@code pvesm}
 * and {@code pvecm} commands, and the cluster file system {@code /etc/pve}.
 */
@NullMarked
package pivm.simulator.command;

import org.jspecify.annotations.NullMarked;
