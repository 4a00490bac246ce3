/** Metric servers. */
@NullMarked
package pivm.engine.kinds.datacenter.metrics;

import org.jspecify.annotations.NullMarked;
