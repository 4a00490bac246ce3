/**
 * Entries that declare a range of similar guests, with placeholders for the VMID. The placeholders
 * don't depend on the number of guests, so changing the range never renames or renumbers existing
 * guests.
 */
@NullMarked
package pivm.engine.model.manifest.row;

import org.jspecify.annotations.NullMarked;
