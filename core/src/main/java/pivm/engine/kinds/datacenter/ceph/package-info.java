/** Ceph pools. */
@NullMarked
package pivm.engine.kinds.datacenter.ceph;

import org.jspecify.annotations.NullMarked;
