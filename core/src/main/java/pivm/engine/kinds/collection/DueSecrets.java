package pivm.engine.kinds.collection;

import java.util.Map;
import java.util.Set;

/**
 * The facts that a planner needs about a collection's secrets.
 *
 * @param settings the secrets that existing objects lack or have in another version, by id
 * @param fromGit true if the manifests' authors may not know the secrets that they refer to
 */
public record DueSecrets(Map<String, Set<String>> settings, boolean fromGit) {
  public static final DueSecrets NONE = new DueSecrets(Map.of(), false);

  Set<String> of(String id) {
    return settings.getOrDefault(id, Set.of());
  }
}
