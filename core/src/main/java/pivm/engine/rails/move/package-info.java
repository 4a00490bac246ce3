/** Checks if guests can be migrated, and which other guests depend on them. */
@NullMarked
package pivm.engine.rails.move;

import org.jspecify.annotations.NullMarked;
