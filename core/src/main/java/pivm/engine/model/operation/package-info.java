/** What a step does to the cluster, with the calls and privileges that it takes. */
@NullMarked
package pivm.engine.model.operation;

import org.jspecify.annotations.NullMarked;
