/** Tests of {@code pivm.engine.kinds.guest.change}. */
@NullMarked
package pivm.engine.kinds.guest.change;

import org.jspecify.annotations.NullMarked;
