/**
 * Implements the kind "images", which covers the ISO images, container templates and disk images
 * that manifests declare. Compares versions, parses file names and listings, and plans the
 * differences. Free of side effects: all input is read by {@code pivm.engine.run.workers.image}.
 */
@NullMarked
package pivm.engine.kinds.image;

import org.jspecify.annotations.NullMarked;
