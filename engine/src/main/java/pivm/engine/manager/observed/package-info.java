/**
 * Keeps the record of observed changes, and joins it with PIVM's runs and Proxmox's logs. A failure
 * to record never fails the command that has read the cluster.
 */
@NullMarked
package pivm.engine.manager.observed;

import org.jspecify.annotations.NullMarked;
