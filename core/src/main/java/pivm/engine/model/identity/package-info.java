/**
 * Tells renamed, restored, deleted and replaced guests apart. Proxmox offers the lowest free VMID,
 * so a new guest usually gets that of the last deleted one. {@code SameGuest} has the rule.
 */
@NullMarked
package pivm.engine.model.identity;

import org.jspecify.annotations.NullMarked;
