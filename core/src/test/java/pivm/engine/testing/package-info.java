/** Utilities for several test classes. */
@NullMarked
package pivm.engine.testing;

import org.jspecify.annotations.NullMarked;
