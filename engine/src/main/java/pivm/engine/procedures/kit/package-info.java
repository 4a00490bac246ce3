/** The recovery kit: one encrypted file with what a rebuild needs besides the backups. */
@NullMarked
package pivm.engine.procedures.kit;

import org.jspecify.annotations.NullMarked;
