/** What AI assistants may do, and the record of their calls. */
@NullMarked
package pivm.engine.manager.assistant;

import org.jspecify.annotations.NullMarked;
