/**
 * Reads, formats and edits JSON with comments and trailing commas. Keeps the position of each
 * value, so that an edit leaves the rest of the text unchanged. This package doesn't depend on what
 * the JSON means.
 */
@NullMarked
package pivm.engine.text;

import org.jspecify.annotations.NullMarked;
