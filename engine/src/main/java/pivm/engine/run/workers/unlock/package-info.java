/** Removes stale locks. */
@NullMarked
package pivm.engine.run.workers.unlock;

import org.jspecify.annotations.NullMarked;
