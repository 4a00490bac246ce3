/**
 * Uses a detached script to run long jobs inside guests or on nodes. PIVM starts each job once,
 * follows its progress, and finds it again after an interruption. Updates and first-boot setups are
 * built on this package.
 */
@NullMarked
package pivm.engine.run.workers.script;

import org.jspecify.annotations.NullMarked;
