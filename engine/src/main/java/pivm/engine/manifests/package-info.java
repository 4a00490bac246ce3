/** The folders, files and settings that PIVM uses. */
@NullMarked
package pivm.engine.manifests;

import org.jspecify.annotations.NullMarked;
