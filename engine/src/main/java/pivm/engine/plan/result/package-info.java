/** What planning and applying return. */
@NullMarked
package pivm.engine.plan.result;

import org.jspecify.annotations.NullMarked;
