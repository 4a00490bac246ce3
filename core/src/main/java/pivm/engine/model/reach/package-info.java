/** Who can reach what, according to the firewall. */
@NullMarked
package pivm.engine.model.reach;

import org.jspecify.annotations.NullMarked;
