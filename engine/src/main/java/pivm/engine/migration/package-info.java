/**
 * Brings the data of every release up to the present {@link pivm.engine.store.StoreFormat}. No
 * other package knows an old shape.
 *
 * <ul>
 *   <li>Documents are converted as they are read, and stored when they are changed or a run begins
 *       ({@link pivm.engine.migration.MigratingStore}). So looking converts nothing, and a node
 *       without quorum still works.
 *   <li>Journals are converted as they are read, and never rewritten.
 *   <li>Hashes of entries, guests and plans can't be converted from the store alone, so the first
 *       plan that has those values does it.
 * </ul>
 *
 * <p>Each conversion leaves converted data as it is, so it can be repeated after a kill. In doubt,
 * a hold stays, and an approval is asked for again.
 *
 * <p>To change a stored shape: raise the format, add a {@code Conversion}, and record the last
 * release's data in the tests' folder {@code released}.
 */
@NullMarked
package pivm.engine.migration;

import org.jspecify.annotations.NullMarked;
