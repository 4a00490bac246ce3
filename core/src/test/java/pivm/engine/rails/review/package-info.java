/** Tests of {@code pivm.engine.rails.review}. */
@NullMarked
package pivm.engine.rails.review;

import org.jspecify.annotations.NullMarked;
