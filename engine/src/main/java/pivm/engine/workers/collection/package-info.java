/** Reads and changes the objects of collections. */
@NullMarked
package pivm.engine.workers.collection;

import org.jspecify.annotations.NullMarked;
