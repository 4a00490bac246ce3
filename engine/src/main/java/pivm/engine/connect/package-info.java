/** Connects to a cluster as configured in the settings. */
@NullMarked
package pivm.engine.connect;

import org.jspecify.annotations.NullMarked;
