/** Tests of finding and reading files of a workspace. */
@NullMarked
package pivm.engine.manifests;

import org.jspecify.annotations.NullMarked;
