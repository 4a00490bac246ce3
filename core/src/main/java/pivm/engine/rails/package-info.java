/**
 * The safety rails: pure functions from a plan and the predicted state of the cluster to verdicts.
 * Only the rails can create a {@link pivm.engine.rails.ReviewedPlan}, and only a reviewed plan can
 * be executed.
 */
@NullMarked
package pivm.engine.rails;

import org.jspecify.annotations.NullMarked;
