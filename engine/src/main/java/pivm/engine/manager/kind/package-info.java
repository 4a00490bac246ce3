/** What every kind of resource answers, and the work that is written once on top of that. */
@NullMarked
package pivm.engine.manager.kind;

import org.jspecify.annotations.NullMarked;
