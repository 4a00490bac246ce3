/** Resource pools. */
@NullMarked
package pivm.engine.kinds.datacenter.pool;

import org.jspecify.annotations.NullMarked;
