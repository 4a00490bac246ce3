/**
 * A person's own ways into guests: a terminal, and single files, also from snapshots and backups.
 * Nobody could approve what happens there, so assistants get neither. Writing a file is a request
 * like any other command.
 */
@NullMarked
package pivm.engine.orders.inside;

import org.jspecify.annotations.NullMarked;
