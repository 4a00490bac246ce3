/**
 * Proposes changes to manifests. Each change is applied to the manifests, planned, and then pushed
 * as a branch for a person to merge.
 */
@NullMarked
package pivm.gitops.proposal;

import org.jspecify.annotations.NullMarked;
