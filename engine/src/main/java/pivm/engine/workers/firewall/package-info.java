/** Reads and changes firewalls. */
@NullMarked
package pivm.engine.workers.firewall;

import org.jspecify.annotations.NullMarked;
