/**
 * What root reads before approving a plan. It is made from the operations that will be sent, never
 * from a plan's summary, so that two plans with different effects as root never read the same.
 */
@NullMarked
package pivm.engine.report.root;

import org.jspecify.annotations.NullMarked;
