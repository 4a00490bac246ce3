/**
 * The pipeline from manifests to a changed cluster: observe, plan, review, execute, verify. The
 * command line, timers and assistants all use {@link pivm.engine.plan.pipeline.Pipeline}.
 */
@NullMarked
package pivm.engine.plan.pipeline;

import org.jspecify.annotations.NullMarked;
