/** Tests of {@code pivm.engine.kinds.guest.adopt}. */
@NullMarked
package pivm.engine.kinds.guest.adopt;

import org.jspecify.annotations.NullMarked;
