/**
 * Proxmox collections that manifests declare, such as storages. They share one generic kind, driven
 * by a table with a row for each collection. Free of side effects.
 */
@NullMarked
package pivm.engine.kinds.collection;

import org.jspecify.annotations.NullMarked;
