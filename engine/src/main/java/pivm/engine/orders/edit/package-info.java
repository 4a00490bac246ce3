/**
 * Completes and checks the edits of an order. {@code EditCompletion} checks an edit of a
 * collection, network or image against the cluster.
 */
@NullMarked
package pivm.engine.orders.edit;

import org.jspecify.annotations.NullMarked;
