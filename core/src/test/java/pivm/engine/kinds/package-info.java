/** Tests of the list of resource kinds. */
@NullMarked
package pivm.engine.kinds;

import org.jspecify.annotations.NullMarked;
