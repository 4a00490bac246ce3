@NullMarked
package pivm.engine.procedures.node;

import org.jspecify.annotations.NullMarked;
