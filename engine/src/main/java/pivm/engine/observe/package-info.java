/**
 * Reads the cluster into an {@link pivm.engine.model.inventory.Inventory}, over the API or from the
 * cluster file system. All I/O for planning happens here; the packages that evaluate the inventory
 * are pure.
 */
@NullMarked
package pivm.engine.observe;

import org.jspecify.annotations.NullMarked;
