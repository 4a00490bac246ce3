/**
 * Finds the consequences of a plan, by asking the same questions about the state before and after
 * it.
 */
@NullMarked
package pivm.engine.rails.consequence;

import org.jspecify.annotations.NullMarked;
