/**
 * The Proxmox VE schema, which covers guest config keys and API call parameters. It is stored in
 * compact tables that load in a few milliseconds. Tools in this module's test sources generate the
 * tables from the schema of a running Proxmox VE, leaving out its descriptions.
 */
@NullMarked
package pivm.proxmox.schema;

import org.jspecify.annotations.NullMarked;
