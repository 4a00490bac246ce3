/** The individual safety rails and their calculations, with one class per rail. */
@NullMarked
package pivm.engine.rails.rule;

import org.jspecify.annotations.NullMarked;
