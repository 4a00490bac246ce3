/**
 * Reads settings from {@code variables.json}, the environment and the command line, and records
 * where each value came from. This package does no I/O.
 */
@NullMarked
package pivm.engine.model.settings;

import org.jspecify.annotations.NullMarked;
