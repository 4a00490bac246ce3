/** Tests of {@code pivm.engine.kinds.guest.restore}. */
@NullMarked
package pivm.engine.kinds.guest.restore;

import org.jspecify.annotations.NullMarked;
