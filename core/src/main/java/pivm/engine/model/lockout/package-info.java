/** The connections that the cluster and its managers need, and the rules that keep them open. */
@NullMarked
package pivm.engine.model.lockout;

import org.jspecify.annotations.NullMarked;
