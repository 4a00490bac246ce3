/**
 * Reads the networks of running nodes, writes pending changes and applies them with automatic
 * rollback.
 */
@NullMarked
package pivm.engine.run.workers.network;

import org.jspecify.annotations.NullMarked;
