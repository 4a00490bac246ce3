/** Tests of {@code pivm.engine.kinds.guest.create}. */
@NullMarked
package pivm.engine.kinds.guest.create;

import org.jspecify.annotations.NullMarked;
