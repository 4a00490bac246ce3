/** Predicts the state of the cluster after the steps of a plan. */
@NullMarked
package pivm.engine.rails.prediction;

import org.jspecify.annotations.NullMarked;
