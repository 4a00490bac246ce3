/** Tests of {@code pivm.engine.kinds.guest.compare}. */
@NullMarked
package pivm.engine.kinds.guest.compare;

import org.jspecify.annotations.NullMarked;
