/**
 * The declared resources, as read from manifests. This package converts text to records and
 * findings without side effects.
 */
@NullMarked
package pivm.engine.model.manifest;

import org.jspecify.annotations.NullMarked;
