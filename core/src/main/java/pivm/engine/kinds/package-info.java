/**
 * The kinds of resources that manifests declare. All of them are listed in {@link
 * pivm.engine.kinds.ResourceKinds}. Each kind has its planner and workers in a separate package.
 */
@NullMarked
package pivm.engine.kinds;

import org.jspecify.annotations.NullMarked;
