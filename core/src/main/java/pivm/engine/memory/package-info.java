/**
 * What PIVM remembers of a request and its runs, and the rules that follow from that: what it has
 * changed, what it still owes, and the way back.
 *
 * <ul>
 *   <li>An undo leaves a field that somebody has changed since.
 *   <li>A change in Proxmox is a request without runs: {@code ObservedUndo} turns what can go back
 *       into {@code RunChanges}.
 *   <li>A guest that ran before is owed a start ({@code OwedStart}), until it is seen running or a
 *       person stops it. If it didn't start, it goes back to the values that it last started with
 *       ({@code LastStart}), even if they are older than the request.
 *   <li>A later request takes over the duties on its objects ({@code NewRun}).
 *   <li>An entry gets its earlier text ({@code EarlierTexts}), unless somebody has edited it since,
 *       or it wouldn't agree with the cluster.
 *   <li>Data comes back from a {@code SafetyCopy}, whose label is in Proxmox.
 * </ul>
 */
@NullMarked
package pivm.engine.memory;

import org.jspecify.annotations.NullMarked;
