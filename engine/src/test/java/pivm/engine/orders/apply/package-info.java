/** Tests of the package of the same name. */
@NullMarked
package pivm.engine.orders.apply;

import org.jspecify.annotations.NullMarked;
