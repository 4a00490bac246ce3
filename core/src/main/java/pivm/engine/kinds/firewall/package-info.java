/** Compares the declared firewall with the cluster, and imports it. */
@NullMarked
package pivm.engine.kinds.firewall;

import org.jspecify.annotations.NullMarked;
