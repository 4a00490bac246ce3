package pivm.engine.kinds.datacenter.storage;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.CollectionField;

/**
 * Finds the values that a storage's plugin would refuse, drop or rewrite (pve-storage, {@code
 * decode_value} and {@code parse_config} in Plugin.pm, {@code check_config} in DirPlugin.pm).
 */
final class StorageValues {
  /** Proxmox adds this storage whenever its configuration lacks it. */
  static final String LOCAL = "local";

  private static final String LOCAL_PATH = "/var/lib/vz";

  private static final Map<String, String> USUAL_FOLDERS =
      Map.of(
          "images", "images",
          "rootdir", "private",
          "iso", "template/iso",
          "vztmpl", "template/cache",
          "backup", "dump",
          "snippets", "snippets",
          "import", "import");

  private StorageValues() {}

  /** Returns the problems by field, each worded to follow the field's name. */
  static SortedMap<String, String> problems(String id, Map<String, String> values) {
    var problems = new TreeMap<String, String>();
    StorageType type = StorageType.find(values.get("type"));
    values.forEach((field, value) -> {
      String problem = id.equals(LOCAL) ? ofLocal(field, value) : null;
      if (problem == null && type != null) {
        problem = ofType(type, field, value, values);
      }
      if (problem != null) {
        problems.put(field, problem);
      }
    });
    return problems;
  }

  private static @Nullable String ofLocal(String field, String value) {
    String fixed = field.equals("type") ? "dir" : field.equals("path") ? LOCAL_PATH : value;
    if (!value.equals(fixed)) {
      return "is "
          + fixed
          + " and can't be changed in Proxmox; keep this value, or choose another id than local";
    }
    return field.equals("nodes")
        ? "is ignored by Proxmox, because every node has the storage local; leave it out"
        : null;
  }

  private static @Nullable String ofType(
      StorageType type, String field, String value, Map<String, String> values) {
    String name = type.object().name();
    return switch (field) {
      case "content" -> content(type, CollectionField.words(value));
      case "content-dirs" ->
          folders(type, value, values.getOrDefault("content", type.usualContent()));
      case "format" ->
          type.formats().contains(value)
              ? null
              : "is '"
                  + value
                  + "', which the type "
                  + name
                  + " doesn't support; "
                  + (type.formats().isEmpty()
                      ? "leave it out"
                      : "use " + String.join(", ", type.formats()));
      case "path" -> name.equals("dir") || name.equals("btrfs") ? path(value) : null;
      default -> null;
    };
  }

  private static @Nullable String content(StorageType type, Set<String> content) {
    for (String one : content) {
      if (!type.holds(one)) {
        return unsupported(type, one);
      }
    }
    return null;
  }

  private static String unsupported(StorageType type, String content) {
    return "includes '"
        + content
        + "', which the type "
        + type.object().name()
        + " doesn't support; use "
        + String.join(", ", type.content());
  }

  private static @Nullable String folders(StorageType type, String value, String content) {
    var folders = new HashMap<>(USUAL_FOLDERS);
    for (var one : CollectionField.parts(value).entrySet()) {
      if (!type.content().contains(one.getKey())) {
        return unsupported(type, one.getKey());
      }
      folders.put(one.getKey(), one.getValue());
    }
    var users = new HashMap<String, String>();
    for (String one : CollectionField.words(content)) {
      String other = users.put(plain(folders.getOrDefault(one, one)), one);
      if (other != null) {
        return "gives " + other + " and " + one + " the same folder; give each its own";
      }
    }
    return null;
  }

  private static @Nullable String path(String path) {
    if (!path.matches("/[-/a-zA-Z0-9_.@]+")) {
      return "is '" + path + "'; Proxmox only accepts letters, digits and - _ . @ / in it";
    }
    return plain(path).equals(path)
        ? null
        : "is '" + path + "', which Proxmox would rewrite; write " + plain(path);
  }

  /** Removes what Perl's {@code canonpath} removes. */
  private static String plain(String path) {
    List<String> names = new ArrayList<>();
    for (String name : path.split("/", -1)) {
      if (!name.isEmpty() && !name.equals(".") && !(name.equals("..") && names.isEmpty())) {
        names.add(name);
      }
    }
    return "/" + String.join("/", names);
  }
}
