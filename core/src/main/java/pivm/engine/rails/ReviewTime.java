package pivm.engine.rails;

import java.time.Instant;

/** The time of a review and the state of the maintenance window. */
public record ReviewTime(Instant now, WindowState window) {}
