/**
 * Formats plans and runs for users and programs. Terminal, JSON, Markdown and HTML output are
 * created from the same data, so that they contain the same information.
 */
@NullMarked
package pivm.engine.report;

import org.jspecify.annotations.NullMarked;
