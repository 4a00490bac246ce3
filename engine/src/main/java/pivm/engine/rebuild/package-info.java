/**
 * Brings a lost cluster back onto freshly installed nodes.
 *
 * <p>{@code IdentityCheck} keeps manifests off a cluster that they weren't written for. Only a
 * rebuild passes it, and sends ordinary requests, stage by stage. What no entry can describe, such
 * as keys and logins, {@code KitStages} adds directly, without a journal. {@code GuestSource}
 * decides what a guest comes back from, for both the rebuild and its dry run.
 */
@NullMarked
package pivm.engine.rebuild;

import org.jspecify.annotations.NullMarked;
