/** Shares the clusters among the managers of one database. */
@NullMarked
package pivm.gitops.fleet;

import org.jspecify.annotations.NullMarked;
