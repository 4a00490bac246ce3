/**
 * The classes that all commands share, for the invocation, its options, the terminal and output.
 */
@NullMarked
package pivm.cli.terminal;

import org.jspecify.annotations.NullMarked;
