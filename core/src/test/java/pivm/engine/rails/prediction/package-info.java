/** Tests of {@code pivm.engine.rails.prediction}. */
@NullMarked
package pivm.engine.rails.prediction;

import org.jspecify.annotations.NullMarked;
