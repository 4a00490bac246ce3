/**
 * The journal and history of runs: an append-only file of JSON lines per run, written before and
 * after each step. After an interruption, the next run uses it to complete unfinished steps; users
 * can see what was changed, by whom and why.
 */
@NullMarked
package pivm.engine.run.history;

import org.jspecify.annotations.NullMarked;
