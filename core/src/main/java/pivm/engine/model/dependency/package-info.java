/** What guests depend on. Free of side effects. */
@NullMarked
package pivm.engine.model.dependency;

import org.jspecify.annotations.NullMarked;
