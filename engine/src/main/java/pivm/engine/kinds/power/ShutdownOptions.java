package pivm.engine.kinds.power;

import org.jspecify.annotations.Nullable;

/**
 * The options for a cluster shutdown.
 *
 * @param timeoutSeconds after which a guest is powered off; null for each guest's own limit
 * @param unattended true if a person has approved it in advance, as in a UPS's configuration. It
 *     then goes ahead without quorum, and ends other runs
 */
public record ShutdownOptions(@Nullable Integer timeoutSeconds, boolean unattended) {
  public static final ShutdownOptions USUAL = new ShutdownOptions(null, false);
}
