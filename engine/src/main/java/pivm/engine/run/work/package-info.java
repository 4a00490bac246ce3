/** Workers for guest and node operations that need several API calls. */
@NullMarked
package pivm.engine.run.work;

import org.jspecify.annotations.NullMarked;
