/** Starts runs from the page, and shows current and past runs. */
@NullMarked
package pivm.server.manager.run;

import org.jspecify.annotations.NullMarked;
