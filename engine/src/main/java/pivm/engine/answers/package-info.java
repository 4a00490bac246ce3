/**
 * Answers questions about a cluster without changing it: one {@code Query} and one record for each.
 */
@NullMarked
package pivm.engine.answers;

import org.jspecify.annotations.NullMarked;
