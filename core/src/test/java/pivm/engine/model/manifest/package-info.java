/** Tests of reading manifests: from text to records and findings. */
@NullMarked
package pivm.engine.model.manifest;

import org.jspecify.annotations.NullMarked;
