/**
 * Containers that follow an OCI image: asks registries, and replaces root disks.
 *
 * <p>{@code RootReplacement} updates an OCI container; {@code ImageMark} records the image. The
 * journal omits a container's variables from workers' calls.
 */
@NullMarked
package pivm.engine.run.workers.oci;

import org.jspecify.annotations.NullMarked;
