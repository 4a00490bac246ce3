/**
 * Answers how a cluster stands: each guest's state, and the status. They need git, since the
 * applied commit tells which differences are waiting for it, and which were made by hand.
 */
@NullMarked
package pivm.gitops.status;

import org.jspecify.annotations.NullMarked;
