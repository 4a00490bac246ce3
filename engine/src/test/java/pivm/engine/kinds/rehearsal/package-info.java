/** Tests of rehearsals on the simulated cluster. */
@NullMarked
package pivm.engine.kinds.rehearsal;

import org.jspecify.annotations.NullMarked;
