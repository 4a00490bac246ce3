/**
 * The observed state of a cluster, as immutable records. This package does no I/O; the records are
 * created by {@code pivm.engine.observe}.
 */
@NullMarked
package pivm.engine.model.inventory;

import org.jspecify.annotations.NullMarked;
