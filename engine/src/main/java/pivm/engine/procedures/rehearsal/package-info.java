/** Tests backups by restoring them as temporary, isolated copies. */
@NullMarked
package pivm.engine.procedures.rehearsal;

import org.jspecify.annotations.NullMarked;
