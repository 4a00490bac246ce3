/**
 * Finds the changes that were made in Proxmox, and writes them to the manifests. Only a person's
 * command writes.
 */
@NullMarked
package pivm.engine.manager.keep;

import org.jspecify.annotations.NullMarked;
