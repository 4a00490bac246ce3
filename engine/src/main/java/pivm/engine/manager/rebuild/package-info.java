/** Brings a lost cluster back onto freshly installed nodes. */
@NullMarked
package pivm.engine.manager.rebuild;

import org.jspecify.annotations.NullMarked;
