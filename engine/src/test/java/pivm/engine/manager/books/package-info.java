/** Tests of the records that bind every machine. */
@NullMarked
package pivm.engine.manager.books;

import org.jspecify.annotations.NullMarked;
