/** Describes the progress and result of a run for users, with the same text in every interface. */
@NullMarked
package pivm.engine.progress;

import org.jspecify.annotations.NullMarked;
