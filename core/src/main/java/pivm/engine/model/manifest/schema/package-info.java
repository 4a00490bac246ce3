/** The fields of manifests, and the JSON schemas generated from them. */
@NullMarked
package pivm.engine.model.manifest.schema;

import org.jspecify.annotations.NullMarked;
