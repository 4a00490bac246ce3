/** Whether a backup can be restored, on a given node and by the connected user. */
@NullMarked
package pivm.engine.rails.restore;

import org.jspecify.annotations.NullMarked;
