/** Tests of {@code pivm.engine.model.manifest.edit}. */
@NullMarked
package pivm.engine.model.manifest.edit;

import org.jspecify.annotations.NullMarked;
