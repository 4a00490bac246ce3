/** Reads and changes firewalls. */
@NullMarked
package pivm.engine.run.workers.firewall;

import org.jspecify.annotations.NullMarked;
