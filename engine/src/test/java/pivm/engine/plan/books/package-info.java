/** Tests of the records that bind every machine. */
@NullMarked
package pivm.engine.plan.books;

import org.jspecify.annotations.NullMarked;
