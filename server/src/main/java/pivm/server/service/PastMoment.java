package pivm.server.service;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Describes how old the displayed data is when it is out of date.
 *
 * @param seen time of the last observation
 * @param away the time at which the cluster became unreachable; null if the data is only being
 *     refreshed
 * @param why the reason why it is unreachable; empty if it is reachable
 * @param databaseAway the time of the last answer of the managers' database; null while it answers
 */
public record PastMoment(
    Instant seen, @Nullable Instant away, String why, @Nullable Instant databaseAway) {}
