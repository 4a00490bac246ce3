/** Where Proxmox sends its notifications. */
@NullMarked
package pivm.engine.kinds.datacenter.notification;

import org.jspecify.annotations.NullMarked;
