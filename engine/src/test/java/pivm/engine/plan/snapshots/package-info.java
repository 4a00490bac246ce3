/** Tests of scheduled snapshots. */
@NullMarked
package pivm.engine.plan.snapshots;

import org.jspecify.annotations.NullMarked;
