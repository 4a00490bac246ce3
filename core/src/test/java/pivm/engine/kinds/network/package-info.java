/** Tests of node networks. */
@NullMarked
package pivm.engine.kinds.network;

import org.jspecify.annotations.NullMarked;
