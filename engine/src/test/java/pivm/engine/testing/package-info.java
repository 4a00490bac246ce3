@NullMarked
package pivm.engine.testing;

import org.jspecify.annotations.NullMarked;
