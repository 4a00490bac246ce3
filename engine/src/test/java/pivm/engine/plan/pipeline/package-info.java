/** Tests of the complete process from a manifest to a changed cluster, on the simulated cluster. */
@NullMarked
package pivm.engine.plan.pipeline;

import org.jspecify.annotations.NullMarked;
