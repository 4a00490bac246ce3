/** The table of collections. Each family of rows has its own package. */
@NullMarked
package pivm.engine.kinds.datacenter;

import org.jspecify.annotations.NullMarked;
