/** The commands that are derived from declared actions. */
@NullMarked
package pivm.cli.actions;

import org.jspecify.annotations.NullMarked;
