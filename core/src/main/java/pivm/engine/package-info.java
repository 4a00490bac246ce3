/** The core of PIVM: reads manifests, creates and reviews plans, and applies them. */
@NullMarked
package pivm.engine;

import org.jspecify.annotations.NullMarked;
