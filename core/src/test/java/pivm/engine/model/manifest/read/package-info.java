/** Tests of {@code pivm.engine.model.manifest.read}. */
@NullMarked
package pivm.engine.model.manifest.read;

import org.jspecify.annotations.NullMarked;
