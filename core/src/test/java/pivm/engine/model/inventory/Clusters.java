package pivm.engine.model.inventory;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** Cluster-wide facts for tests. */
public final class Clusters {
  private Clusters() {}

  /** Returns a cluster without members, backup jobs and replication. */
  public static Cluster plain(
      @Nullable String name,
      String version,
      @Nullable Boolean quorate,
      SortedMap<Integer, String> claims,
      SortedMap<String, HaRule> haRules,
      SortedSet<String> pools,
      boolean forbiddenTags) {
    return new Cluster(
        name,
        version,
        quorate,
        claims,
        Reading.of(haRules),
        pools,
        forbiddenTags,
        Reading.of(List.of()),
        BackupSetup.of(List.of()),
        Map.of(),
        Reading.of(List.of()),
        StartValues.NONE);
  }
}
