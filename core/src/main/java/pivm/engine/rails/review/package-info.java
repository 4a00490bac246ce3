/**
 * Reviews a plan with all safety rails, collects the questions for the user, and checks steps again
 * before they run.
 */
@NullMarked
package pivm.engine.rails.review;

import org.jspecify.annotations.NullMarked;
