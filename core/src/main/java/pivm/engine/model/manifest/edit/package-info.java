/** Edits the text of manifests and preserves comments, order and layout. */
@NullMarked
package pivm.engine.model.manifest.edit;

import org.jspecify.annotations.NullMarked;
