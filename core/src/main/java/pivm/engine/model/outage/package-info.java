/** Predicts what happens to guests if a node fails, and after a power cut. */
@NullMarked
package pivm.engine.model.outage;

import org.jspecify.annotations.NullMarked;
