/** What people see and decide about assistants and their plans. */
@NullMarked
package pivm.server.manager.assistant;

import org.jspecify.annotations.NullMarked;
