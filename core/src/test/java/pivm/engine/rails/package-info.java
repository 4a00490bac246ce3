/** Tests of the safety rails with clusters in memory. */
@NullMarked
package pivm.engine.rails;

import org.jspecify.annotations.NullMarked;
