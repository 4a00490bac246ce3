/** Gives a restored or re-created guest back what Proxmox keeps outside its configuration. */
@NullMarked
package pivm.engine.run.workers.reattach;

import org.jspecify.annotations.NullMarked;
