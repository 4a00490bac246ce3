/** Tests of planning guests: from manifests to plans. */
@NullMarked
package pivm.engine.kinds.guest;

import org.jspecify.annotations.NullMarked;
