/** Faults added to the code on purpose, to verify that the tests detect them. */
@NullMarked
package pivm.faults;

import org.jspecify.annotations.NullMarked;
