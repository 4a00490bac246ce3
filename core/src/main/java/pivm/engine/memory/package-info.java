/**
 * What PIVM remembers of a request and its runs, and the rules that follow from that: what it has
 * changed, what it still owes, and the way back.
 */
@NullMarked
package pivm.engine.memory;

import org.jspecify.annotations.NullMarked;
