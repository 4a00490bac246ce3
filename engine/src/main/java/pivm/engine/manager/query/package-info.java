/**
 * Answers questions about a cluster without changing it.
 *
 * <p>{@code ClusterQueries} answers questions that several front ends ask. Each command has a line
 * in {@code commands.txt} ({@code Capabilities}) that names its tool and its page, or why it has
 * none; {@code limits.txt} lists what PIVM can't do. {@code AssistantShell} marks other people's
 * text in any command's output for an assistant: it sees all data that the command reads ({@code
 * ReadValues}), so only a reader of a new format other than JSON has to report its text.
 *
 * <p>{@code HealthRollback} reverts changes that break a guest. An unreachable guest doesn't count
 * as broken.
 *
 * <p>PIVM reads the cluster with its own account, so {@code Visibility} decides by address what a
 * user may see of it. Whatever has no address is only shown to those who may see everything. {@code
 * OtherGuestsTest} looks for leaks on every route in {@code PageViews.PAGES}.
 */
@NullMarked
package pivm.engine.manager.query;

import org.jspecify.annotations.NullMarked;
