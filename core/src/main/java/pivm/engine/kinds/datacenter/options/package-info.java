/** The datacenter's options. */
@NullMarked
package pivm.engine.kinds.datacenter.options;

import org.jspecify.annotations.NullMarked;
