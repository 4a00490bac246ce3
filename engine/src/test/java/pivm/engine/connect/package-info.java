/** Tests of {@code pivm.engine.connect}. */
@NullMarked
package pivm.engine.connect;

import org.jspecify.annotations.NullMarked;
