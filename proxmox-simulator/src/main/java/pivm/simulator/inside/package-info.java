/**
 * What runs inside simulated guests, for containers and VMs alike: PIVM's scripts, which are
 * recognised by their names, and a small shell with a few common commands.
 */
@NullMarked
package pivm.simulator.inside;

import org.jspecify.annotations.NullMarked;
