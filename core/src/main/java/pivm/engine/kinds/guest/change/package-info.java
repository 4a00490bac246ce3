/** Plans the steps that update, migrate or remove an existing guest. */
@NullMarked
package pivm.engine.kinds.guest.change;

import org.jspecify.annotations.NullMarked;
