@NullMarked
package pivm.engine.model.inside;

import org.jspecify.annotations.NullMarked;
