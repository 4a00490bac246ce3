/** Describes the progress and result of a run for users, with the same text in every interface. */
@NullMarked
package pivm.engine.run.display;

import org.jspecify.annotations.NullMarked;
