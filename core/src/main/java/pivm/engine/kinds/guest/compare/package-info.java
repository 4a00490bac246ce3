/** Compares declared guests with existing ones. */
@NullMarked
package pivm.engine.kinds.guest.compare;

import org.jspecify.annotations.NullMarked;
