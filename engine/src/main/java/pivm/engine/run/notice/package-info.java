/** Notifications by mail, webhook or ntfy. Each event is sent once. */
@NullMarked
package pivm.engine.run.notice;

import org.jspecify.annotations.NullMarked;
