/** Proxmox's notification targets and matchers. */
@NullMarked
package pivm.engine.kinds.datacenter.notification;

import org.jspecify.annotations.NullMarked;
