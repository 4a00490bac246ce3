/**
 * Keeps the record of observed changes. A failure to record never fails the command that has read
 * the cluster.
 */
@NullMarked
package pivm.engine.plan.observed;

import org.jspecify.annotations.NullMarked;
