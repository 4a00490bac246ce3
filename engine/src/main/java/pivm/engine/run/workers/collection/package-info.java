/**
 * Reads and changes the objects of collections.
 *
 * <p>An object is read and reviewed again right before it is written. Consecutive creations in one
 * collection share the other facts for three seconds ({@code CreationSeries}).
 */
@NullMarked
package pivm.engine.run.workers.collection;

import org.jspecify.annotations.NullMarked;
