/** Parses the text of manifests and reports findings with file and line. */
@NullMarked
package pivm.engine.model.manifest.read;

import org.jspecify.annotations.NullMarked;
