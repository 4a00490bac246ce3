/**
 * What binds every machine that manages a cluster: holds, refusals, the assistants' emergency stop,
 * and the repository that the cluster follows. {@link pivm.engine.manager.books.ClusterBooks} is
 * the only way to change them.
 *
 * <p>They are kept in the comments of empty resource pools, the one place that both a token and
 * root can write. Each store has a copy, in the documents that releases up to 1.2.0 use. What
 * differs from the last agreement with the pools is a change that is yet to be sent, whether the
 * cluster was away or such a release made it. A machine with ssh also tends the nodes' copy.
 */
@NullMarked
package pivm.engine.manager.books;

import org.jspecify.annotations.NullMarked;
