/** Tests of backups, restores and undo. */
@NullMarked
package pivm.cli.recovery;

import org.jspecify.annotations.NullMarked;
