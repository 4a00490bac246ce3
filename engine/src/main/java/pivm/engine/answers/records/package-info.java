/** The questions about PIVM's own records: past runs, stored plans, answers and holds. */
@NullMarked
package pivm.engine.answers.records;

import org.jspecify.annotations.NullMarked;
