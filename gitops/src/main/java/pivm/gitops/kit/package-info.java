/** Writes the recovery kit, which includes the followed repository. */
@NullMarked
package pivm.gitops.kit;

import org.jspecify.annotations.NullMarked;
