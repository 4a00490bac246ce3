/** Stores and finds the records of requests. Their rules are in {@link pivm.engine.memory}. */
@NullMarked
package pivm.engine.plan.record;

import org.jspecify.annotations.NullMarked;
