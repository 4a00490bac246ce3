/** Ready-made clusters, as people run them. */
@NullMarked
package pivm.simulator.shape;

import org.jspecify.annotations.NullMarked;
