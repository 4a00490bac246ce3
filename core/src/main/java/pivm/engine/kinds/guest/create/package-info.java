/** Plans the steps that create a new guest, including the choice of its node and storage. */
@NullMarked
package pivm.engine.kinds.guest.create;

import org.jspecify.annotations.NullMarked;
