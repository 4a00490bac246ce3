/** The store that several managers share in PostgreSQL. */
@NullMarked
package pivm.engine.store.postgres;

import org.jspecify.annotations.NullMarked;
