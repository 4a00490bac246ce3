/** Recognizes a cluster that has replaced the one that the manifests were written for. */
@NullMarked
package pivm.engine.plan.identity;

import org.jspecify.annotations.NullMarked;
