/**
 * Explains whether a guest's current values come from a manifest, a commit, a run or a manual
 * change.
 */
@NullMarked
package pivm.gitops.reason;

import org.jspecify.annotations.NullMarked;
