/** Tests of the firewall and of connections. */
@NullMarked
package pivm.cli.firewall;

import org.jspecify.annotations.NullMarked;
