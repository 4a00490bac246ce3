/**
 * Tests backups by restoring them as temporary, isolated copies.
 *
 * <p>{@code CopyMark} identifies a rehearsal's temporary copy. {@code CopyRun} only starts a copy
 * that is isolated, and only {@code CopyRemoval} stops or destroys one.
 */
@NullMarked
package pivm.engine.procedures.rehearsal;

import org.jspecify.annotations.NullMarked;
