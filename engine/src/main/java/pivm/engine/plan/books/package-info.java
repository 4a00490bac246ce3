/**
 * What binds every machine that manages a cluster: holds, refusals, the assistants' emergency stop,
 * and the repository that the cluster follows. {@link pivm.engine.plan.books.ClusterBooks} is the
 * only way to change them.
 *
 * <p>They are kept in the comments of empty resource pools, the one place that both a token and
 * root can write. Each store has a copy. What differs from the last agreement with the pools is a
 * change that is yet to be sent, such as because the cluster was away.
 */
@NullMarked
package pivm.engine.plan.books;

import org.jspecify.annotations.NullMarked;
