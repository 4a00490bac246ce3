/** Answers questions about a cluster without changing it. */
@NullMarked
package pivm.engine.manager.query;

import org.jspecify.annotations.NullMarked;
