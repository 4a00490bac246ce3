/**
 * Proxmox collections that manifests declare, such as storages. All of them share one generic
 * implementation, which is driven by a table with a row for each collection. Free of side effects.
 */
@NullMarked
package pivm.engine.kinds.collection;

import org.jspecify.annotations.NullMarked;
