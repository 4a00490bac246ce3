/**
 * Collects the information needed before a destructive change to a guest. {@link pivm.engine.rails}
 * evaluates and formats this information; any parts that can't be read are reported.
 */
@NullMarked
package pivm.engine.observe.preflight;

import org.jspecify.annotations.NullMarked;
