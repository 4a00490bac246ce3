/** Storages. */
@NullMarked
package pivm.engine.kinds.datacenter.storage;

import org.jspecify.annotations.NullMarked;
