/** Reads and changes the objects of collections. */
@NullMarked
package pivm.engine.kinds.collection.live;

import org.jspecify.annotations.NullMarked;
