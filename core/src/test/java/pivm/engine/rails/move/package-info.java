/** Tests of {@code pivm.engine.rails.move}. */
@NullMarked
package pivm.engine.rails.move;

import org.jspecify.annotations.NullMarked;
