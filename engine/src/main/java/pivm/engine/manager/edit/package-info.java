/** Edits and compares the texts of manifests. */
@NullMarked
package pivm.engine.manager.edit;

import org.jspecify.annotations.NullMarked;
