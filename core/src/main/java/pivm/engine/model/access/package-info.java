/** Who may do what: users, roles and permissions, evaluated as Proxmox does. */
@NullMarked
package pivm.engine.model.access;

import org.jspecify.annotations.NullMarked;
