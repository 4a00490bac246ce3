/** Tests of host updates on the simulated cluster. */
@NullMarked
package pivm.engine.procedures.hostupdate;

import org.jspecify.annotations.NullMarked;
