/** Converts existing guests into manifest entries. */
@NullMarked
package pivm.engine.kinds.guest.adopt;

import org.jspecify.annotations.NullMarked;
