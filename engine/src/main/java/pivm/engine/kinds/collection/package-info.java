/**
 * Proxmox collections that manifests declare, such as storages: one generic kind, and a table with
 * a row for each. Free of side effects.
 */
@NullMarked
package pivm.engine.kinds.collection;

import org.jspecify.annotations.NullMarked;
