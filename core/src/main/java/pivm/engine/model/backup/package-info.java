/** The backups of guests, and the jobs that make them. */
@NullMarked
package pivm.engine.model.backup;

import org.jspecify.annotations.NullMarked;
