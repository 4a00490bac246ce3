/** Says what is wrong inside a guest and why, alike for the terminal and for assistants. */
@NullMarked
package pivm.engine.report.inside;

import org.jspecify.annotations.NullMarked;
