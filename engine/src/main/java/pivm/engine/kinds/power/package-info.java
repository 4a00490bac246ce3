/** The orderly shutdown of a whole cluster, and its start. */
@NullMarked
package pivm.engine.kinds.power;

import org.jspecify.annotations.NullMarked;
