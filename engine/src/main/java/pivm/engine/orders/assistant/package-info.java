/**
 * What AI assistants may do, and the record of their calls.
 *
 * <p>Each command has a line in {@code commands.txt} ({@code Capabilities}) that names its tool and
 * its page, or why it has none; {@code limits.txt} lists what PIVM can't do. {@code AssistantShell}
 * marks other people's text in any command's output for an assistant: it sees all data that the
 * command reads ({@code ReadValues}), so only a reader of a new format other than JSON has to
 * report its text.
 */
@NullMarked
package pivm.engine.orders.assistant;

import org.jspecify.annotations.NullMarked;
