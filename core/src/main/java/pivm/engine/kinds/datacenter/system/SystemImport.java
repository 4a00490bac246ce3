package pivm.engine.kinds.datacenter.system;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DeclaredContent;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.collection.FoundObjects;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.model.inventory.NodeSystem;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.text.SpelledNumbers;
import pivm.engine.text.UserText;
import pivm.proxmox.config.SecretText;
import pivm.proxmox.json.Json;

/**
 * The parts of an import that only the nodes' system has: the files' texts, and where the nodes
 * differ.
 */
public final class SystemImport {
  /** What an import can't find, so that its silence isn't taken for a complete result. */
  public static final String NOT_LOOKED_AT =
      "the import doesn't look at /etc/fstab's mounts, folders, services that were turned on or off by hand, Linux accounts, crontabs, programs from installers, or new files outside the usual folders; declare what you need of these";

  private SystemImport() {}

  /** Returns why a file's text stays on its node; null if it may go into git. */
  static @Nullable String whyNotCopied(String path, NodeSystem system) {
    String text = system.content(path);
    if (text == null || !text.equals(UserText.forUnix(text))) {
      return "it isn't plain text, or is larger than 64 KiB; copy it to the manifest folder, and declare it yourself";
    }
    if (!new FileVersions(system).isPublic(path) || system.has("private", path)) {
      return "it is private, so it may hold a secret; declare it yourself";
    }
    return SecretText.isInFile(text) ? "it seems to hold a secret; declare it yourself" : null;
  }

  /**
   * Gives a file's entry a new source in the manifest folder, if its text may go there.
   *
   * @param sources gets the texts to write, by their paths
   */
  public static Json.Obj withSource(
      Json.Obj entry, DesiredObjects declared, ObjectReader reader, Map<String, String> sources) {
    ClusterCollection row = SystemRows.FILES;
    String id = entry.text("id", "");
    String path = "/" + row.key(id);
    NodeSystem system = SystemShape.system(row.isForEveryNode(id) ? "" : row.owner(id), reader);
    String text = system.content(path);
    if (text == null || whyNotCopied(path, system) != null) {
      return entry;
    }
    String source =
        "host"
            + (row.isForEveryNode(id) ? "" : "/" + system.node())
            + path
            + (declared.entry(row, id) == null ? "" : "." + TextDigest.of(text, 3));
    sources.put(source, text);
    return entry.with(DeclaredContent.SOURCE, Json.of(source));
  }

  /**
   * Returns a sentence for each set of nodes that has objects which the others lack, or have
   * otherwise.
   */
  public static List<String> differences(
      ClusterCollection row, FoundObjects found, Set<String> nodes) {
    var byKey = new TreeMap<String, SortedMap<String, Map<String, String>>>();
    found
        .objects()
        .forEach((id, object) -> {
          if (!row.owner(id).isEmpty()
              && !row.rules().isBuiltIn(id, object)
              && !object.has(SystemShape.LEFT_OUT)) {
            byKey
                .computeIfAbsent(row.key(id), _ -> new TreeMap<>())
                .put(row.owner(id), row.values(object));
          }
        });
    var keys = new TreeMap<String, List<String>>();
    byKey.forEach((key, values) -> {
      boolean everywhere = values.size() + found.unread().size() == nodes.size();
      if (!everywhere || Set.copyOf(values.values()).size() > 1) {
        keys.computeIfAbsent(
                everywhere
                    ? "that differ between the nodes"
                    : "only on " + SpelledNumbers.list(values.keySet()),
                _ -> new ArrayList<>())
            .add(key);
      }
    });
    return keys.entrySet().stream()
        .map(one ->
            row.kind().plural() + " " + one.getKey() + ": " + String.join(", ", one.getValue()))
        .toList();
  }
}
