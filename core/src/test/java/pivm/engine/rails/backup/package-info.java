/** Tests of {@code pivm.engine.rails.backup}. */
@NullMarked
package pivm.engine.rails.backup;

import org.jspecify.annotations.NullMarked;
