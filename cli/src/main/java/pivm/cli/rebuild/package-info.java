/** The command that brings back a lost cluster. */
@NullMarked
package pivm.cli.rebuild;

import org.jspecify.annotations.NullMarked;
