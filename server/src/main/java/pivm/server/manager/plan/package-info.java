/** Plans and waiting changes, limited to what a user may see. */
@NullMarked
package pivm.server.manager.plan;

import org.jspecify.annotations.NullMarked;
