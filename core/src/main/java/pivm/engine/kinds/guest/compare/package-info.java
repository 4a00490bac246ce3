/**
 * Compares declared guests with existing ones.
 *
 * <p>{@code OmittedParts} and {@code UndeclaredKeys} decide what is compared.
 *
 * <p>PIVM preserves config keys that it doesn't recognize, and never writes them. An unrecognized
 * key only blocks a change if that change would have to write the key.
 *
 * <p>Values are interpreted according to Proxmox's schema before they are compared, rather than
 * compared as text ({@code GuestKeys}, {@code ValueComparison}).
 *
 * <p>{@code Base} remembers earlier manifest entries, but only to avoid unnecessary prompts.
 *
 * <p>The {@code EffectTable} decides when a change takes effect.
 */
@NullMarked
package pivm.engine.kinds.guest.compare;

import org.jspecify.annotations.NullMarked;
