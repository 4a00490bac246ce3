/**
 * Proposes changes to manifests. The changes are made, planned, and then pushed as branches for
 * people to merge.
 */
@NullMarked
package pivm.gitops.proposal;

import org.jspecify.annotations.NullMarked;
