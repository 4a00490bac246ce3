/** HA rules and replication jobs. */
@NullMarked
package pivm.engine.kinds.datacenter.ha;

import org.jspecify.annotations.NullMarked;
