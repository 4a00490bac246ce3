/** Runs the health checks that guests' entries declare, after the guests have been changed. */
@NullMarked
package pivm.engine.run.workers.health;

import org.jspecify.annotations.NullMarked;
