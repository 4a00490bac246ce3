/** Outgoing HTTP connections to servers other than Proxmox VE. */
@NullMarked
package pivm.engine.http;

import org.jspecify.annotations.NullMarked;
