/** What every kind of resource answers, and the work that is written once on top of that. */
@NullMarked
package pivm.engine.answers.kind;

import org.jspecify.annotations.NullMarked;
