/** Tests of the model of backups. */
@NullMarked
package pivm.engine.model.backup;

import org.jspecify.annotations.NullMarked;
