/** The firewall's configuration, and what its rules match. */
@NullMarked
package pivm.engine.model.firewall;

import org.jspecify.annotations.NullMarked;
