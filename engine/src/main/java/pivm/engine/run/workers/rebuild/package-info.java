/** Attaches surviving disks, and protects the backups of missing guests. */
@NullMarked
package pivm.engine.run.workers.rebuild;

import org.jspecify.annotations.NullMarked;
