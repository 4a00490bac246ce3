/** Stored plans, from the order that somebody gives to the result of its run. */
@NullMarked
package pivm.engine.manager.order;

import org.jspecify.annotations.NullMarked;
