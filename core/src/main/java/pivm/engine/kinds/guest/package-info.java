/**
 * Implements the kind "guests". Compares declared VMs and containers with the existing ones, and
 * plans the steps that resolve the differences. Free of side effects.
 */
@NullMarked
package pivm.engine.kinds.guest;

import org.jspecify.annotations.NullMarked;
