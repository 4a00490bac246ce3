/** Tests of {@code pivm.engine.model.manifest.schema}. */
@NullMarked
package pivm.engine.model.manifest.schema;

import org.jspecify.annotations.NullMarked;
