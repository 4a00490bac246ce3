/** Reads the facts for a rebuild's dry run. */
@NullMarked
package pivm.engine.answers.forecast;

import org.jspecify.annotations.NullMarked;
