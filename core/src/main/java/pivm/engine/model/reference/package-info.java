/** Which objects name which others. Free of side effects. */
@NullMarked
package pivm.engine.model.reference;

import org.jspecify.annotations.NullMarked;
