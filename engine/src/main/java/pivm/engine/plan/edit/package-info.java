/**
 * Edits and compares the texts of manifests. {@code ManifestTexts} applies a {@code ManifestChange}
 * to the manifest folder, to a plan's copy of the manifests or to a proposed commit.
 */
@NullMarked
package pivm.engine.plan.edit;

import org.jspecify.annotations.NullMarked;
