package pivm.engine.request;

import org.jspecify.annotations.Nullable;

/**
 * The options for a cluster shutdown.
 *
 * @param timeoutSeconds the time after which a guest is powered off; null to use each guest's own
 *     limit
 * @param unattended true if a person has approved the shutdown in advance, for example in the
 *     configuration of a UPS. The shutdown then goes ahead even without quorum, and stops any other
 *     runs
 */
public record ShutdownOptions(@Nullable Integer timeoutSeconds, boolean unattended) {}
