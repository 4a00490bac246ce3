/**
 * The schema of Proxmox VE: config keys of guests and parameters of API calls, as compact tables
 * that load in a few milliseconds. Tools in this module's test sources generate the tables from the
 * schema of a running Proxmox VE, leaving out its descriptions.
 */
@NullMarked
package pivm.proxmox.schema;

import org.jspecify.annotations.NullMarked;
