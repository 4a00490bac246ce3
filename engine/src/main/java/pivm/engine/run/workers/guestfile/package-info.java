/**
 * Reads and writes the parts of guests that need a root shell: snippets and raw lines. Names and
 * contents only reach the scripts as arguments and input.
 */
@NullMarked
package pivm.engine.run.workers.guestfile;

import org.jspecify.annotations.NullMarked;
