/** Protects guests before changes: with snapshots, or with backups if no snapshot is possible. */
@NullMarked
package pivm.engine.rails.backup;

import org.jspecify.annotations.NullMarked;
