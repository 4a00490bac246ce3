/**
 * Reads, formats and edits JSON with comments and trailing commas. It records the position of each
 * value, so that an edit leaves the rest of the text unchanged. This package knows nothing about
 * the meaning of the JSON. It also spells sizes and durations for messages.
 */
@NullMarked
package pivm.engine.text;

import org.jspecify.annotations.NullMarked;
