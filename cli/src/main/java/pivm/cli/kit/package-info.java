/** The commands of the recovery kit. */
@NullMarked
package pivm.cli.kit;

import org.jspecify.annotations.NullMarked;
