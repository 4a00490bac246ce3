/** Tests of {@code pivm.engine.rails.rule}. */
@NullMarked
package pivm.engine.rails.rule;

import org.jspecify.annotations.NullMarked;
