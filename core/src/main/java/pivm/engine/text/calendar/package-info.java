/**
 * Calendar expressions in systemd's format ({@code systemd.time(7)}), for maintenance windows and
 * schedules. This package does no I/O.
 */
@NullMarked
package pivm.engine.text.calendar;

import org.jspecify.annotations.NullMarked;
