/** The nodes' own settings. */
@NullMarked
package pivm.engine.kinds.datacenter.node;

import org.jspecify.annotations.NullMarked;
