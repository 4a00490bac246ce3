/** Backup jobs. */
@NullMarked
package pivm.engine.kinds.datacenter.backup;

import org.jspecify.annotations.NullMarked;
