@NullMarked
package pivm.engine.plan.record;

import org.jspecify.annotations.NullMarked;
