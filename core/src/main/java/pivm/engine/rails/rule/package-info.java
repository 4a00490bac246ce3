/**
 * The individual safety rails and their calculations, with one class per rail.
 *
 * <p>{@code NodeInterfaces} knows which VLANs and bridges carry a node's addresses, for guests,
 * moves, SDN and the node's own changes. Where a mistake reaches many guests, a row lists its
 * harmless fields ({@code harmlessOnly}), and the others need approval.
 *
 * <p>{@code ApiHistory} lists what older nodes lack. {@code VersionRail} asks it about steps, and
 * {@code StartCheck} about guests that arrive on a node. Versions are only read if something on
 * that list is used.
 *
 * <p>{@code SelfProtectionRail} changes the guests of PIVM and its git server last.
 */
@NullMarked
package pivm.engine.rails.rule;

import org.jspecify.annotations.NullMarked;
