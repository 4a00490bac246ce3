/** Deletes volumes and backups that nothing uses. */
@NullMarked
package pivm.engine.procedures.volume;

import org.jspecify.annotations.NullMarked;
