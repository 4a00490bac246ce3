/** What comes back after a node or the whole cluster is lost. */
@NullMarked
package pivm.engine.rails.rebuild;

import org.jspecify.annotations.NullMarked;
