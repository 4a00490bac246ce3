/**
 * The files of the observed changes. They stay on the machine that has read the cluster, and none
 * is named like a document, so that no release copies them to a database.
 */
@NullMarked
package pivm.engine.store.observed;

import org.jspecify.annotations.NullMarked;
