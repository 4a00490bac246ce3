/** Tests of rehearsals on the simulated cluster. */
@NullMarked
package pivm.engine.procedures.rehearsal;

import org.jspecify.annotations.NullMarked;
