/** Applies the changes to SDN as one transaction. */
@NullMarked
package pivm.engine.run.workers.sdn;

import org.jspecify.annotations.NullMarked;
