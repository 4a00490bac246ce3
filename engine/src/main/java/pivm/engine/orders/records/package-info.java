/** The instructions for PIVM's own records: answers, stored plans, holds and assistants' rules. */
@NullMarked
package pivm.engine.orders.records;

import org.jspecify.annotations.NullMarked;
