/**
 * Runs people's commands in guests, and finds out what they have broken. A command is sent at most
 * once: if its answer is lost, its result stays unknown.
 */
@NullMarked
package pivm.engine.run.workers.command;

import org.jspecify.annotations.NullMarked;
