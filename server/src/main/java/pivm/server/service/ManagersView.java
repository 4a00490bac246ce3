package pivm.server.service;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The managers that share a cluster's database.
 *
 * @param owner the one that has this cluster; empty if none has, null if the user may not know
 * @param databaseAway the time of the database's last answer; null while it answers
 */
public record ManagersView(
    List<String> names, @Nullable String owner, @Nullable Instant databaseAway) {}
