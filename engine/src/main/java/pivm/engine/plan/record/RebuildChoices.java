package pivm.engine.plan.record;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.edit.Renaming;
import pivm.engine.rails.backup.BackupName;

/**
 * What a person has decided about a rebuild.
 *
 * @param nodes the new name for each former node that is gone
 * @param storages the same for storages
 * @param backups volumes to restore, instead of what PIVM would choose
 * @param skipped guests that shall not come back
 */
public record RebuildChoices(
    SortedMap<String, String> nodes,
    SortedMap<String, String> storages,
    List<String> backups,
    SortedSet<Integer> skipped,
    boolean freshSecrets,
    boolean onlyDeclared) {
  /** Adds the choices of a later command. */
  public RebuildChoices and(RebuildChoices later) {
    var without = new TreeSet<>(skipped);
    without.addAll(later.skipped);
    without.removeIf(vmid -> later.backup(vmid) != null);
    return new RebuildChoices(
        both(nodes, later.nodes),
        both(storages, later.storages),
        Stream.concat(later.backups.stream(), backups.stream()).distinct().toList(),
        without,
        freshSecrets || later.freshSecrets,
        onlyDeclared || later.onlyDeclared);
  }

  private static SortedMap<String, String> both(
      Map<String, String> earlier, Map<String, String> later) {
    var all = new TreeMap<>(earlier);
    all.putAll(later);
    return all;
  }

  public String node(String former) {
    return nodes.getOrDefault(former, former);
  }

  public @Nullable String backup(int vmid) {
    return backups.stream()
        .filter(one -> Objects.equals(BackupName.owner(one), vmid))
        .findFirst()
        .orElse(null);
  }

  public Renaming renaming() {
    return new Renaming(nodes, storages);
  }

  public boolean renames() {
    return !nodes.isEmpty() || !storages.isEmpty();
  }
}
