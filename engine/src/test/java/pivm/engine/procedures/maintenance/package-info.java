@NullMarked
package pivm.engine.procedures.maintenance;

import org.jspecify.annotations.NullMarked;
