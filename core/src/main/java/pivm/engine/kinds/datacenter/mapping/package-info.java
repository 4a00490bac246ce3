/** Mappings of devices and directories. */
@NullMarked
package pivm.engine.kinds.datacenter.mapping;

import org.jspecify.annotations.NullMarked;
