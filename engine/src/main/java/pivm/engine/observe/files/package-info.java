/**
 * Reads single files and folders from snapshots and backups, and writes them back.
 *
 * <p>Every source becomes a {@code FileTree}. What it holds was written by a guest, so nothing here
 * hands one of its names to {@code tar}, or lets a node follow one of its links. Content only rests
 * in a file without a name.
 */
@NullMarked
package pivm.engine.observe.files;

import org.jspecify.annotations.NullMarked;
