/** Containers that follow an OCI image: asks registries, and replaces root disks. */
@NullMarked
package pivm.engine.workers.oci;

import org.jspecify.annotations.NullMarked;
