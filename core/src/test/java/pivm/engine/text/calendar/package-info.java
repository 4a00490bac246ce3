/** Tests of calendar expressions, with fixed examples and against systemd if it is installed. */
@NullMarked
package pivm.engine.text.calendar;

import org.jspecify.annotations.NullMarked;
