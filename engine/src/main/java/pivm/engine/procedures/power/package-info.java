/** The orderly shutdown and start of a whole cluster. */
@NullMarked
package pivm.engine.procedures.power;

import org.jspecify.annotations.NullMarked;
