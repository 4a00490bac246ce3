@NullMarked
package pivm.engine.manager.record;

import org.jspecify.annotations.NullMarked;
