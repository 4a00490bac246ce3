package pivm.engine.model.manifest.edit;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.read.EntryLayers;
import pivm.engine.model.manifest.read.Findings;
import pivm.engine.model.manifest.read.SettingReader;
import pivm.engine.model.manifest.read.SharedFields;
import pivm.engine.model.manifest.read.SourceText;
import pivm.engine.model.manifest.read.UnknownKeyFindings;
import pivm.engine.model.manifest.row.VmidText;
import pivm.engine.model.manifest.schema.FieldShape;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.model.manifest.schema.SchemaField;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.text.JsonTree;
import pivm.engine.text.JsonTreeReader;
import pivm.proxmox.GuestType;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * Adapts entries to the defaults of a file: values that equal a default are omitted, and defaults
 * that shouldn't apply to the guest are overridden.
 */
public final class EntryUnderDefaults {

  /**
   * Fields that aren't properties of the guest itself. The defaults for these fields also apply to
   * adopted guests.
   */
  private static final Set<String> NO_PROPERTIES =
      Set.of(
          "template",
          "clone",
          "node_policy",
          "restart",
          "immovable",
          "setup",
          "health",
          "update",
          "needs",
          "replicate",
          "replicate_schedule",
          "keep_snapshots",
          "snapshot");

  /** A container's login credentials are only set at creation and are never compared. */
  private static final String CREATION_ONLY = "login";

  private final SharedFields shared;
  private final KnownKeys keys;
  private final Findings ignoredFindings;

  private EntryUnderDefaults(SharedFields shared, KnownKeys keys, Findings ignoredFindings) {
    this.shared = shared;
    this.keys = keys;
    this.ignoredFindings = ignoredFindings;
  }

  /**
   * Returns the defaults of a manifest.
   *
   * @throws IllegalArgumentException if the text isn't a manifest
   */
  public static EntryUnderDefaults of(String manifest, KnownKeys keys) {
    var ignoredFindings = new Findings(new SourceText("", manifest));
    SharedFields shared =
        JsonTreeReader.parse(manifest) instanceof JsonTree.Obj object
            ? SharedFields.read(object, ignoredFindings)
            : SharedFields.NONE;
    return new EntryUnderDefaults(shared, keys, ignoredFindings);
  }

  /**
   * Rewrites an entry so that applying these defaults doesn't change its meaning.
   *
   * @param fullEntry all settings of the guest; the entry may contain fewer
   */
  public Json.Obj fit(Json.Obj entry, Json.Obj fullEntry) {
    GuestType type = "lxc".equals(entry.text("type")) ? GuestType.LXC : GuestType.QEMU;
    int vmid = (int) entry.integer("vmid", 0);
    var texts = new VmidText(vmid, ignoredFindings);
    EntryLayers below = shared.under(new JsonTree.Obj(0, 0, List.of()), List.of(), ignoredFindings);
    SequencedMap<String, JsonTree.Member> fields = below.fields(type, keys, texts);
    fields.remove("profile");
    fields.keySet().removeIf(name -> NO_PROPERTIES.contains(name) && !fullEntry.has(name));
    var fitted = new Members(entry);
    if (type == GuestType.QEMU) {
      impliedDrive(fields);
    }
    for (String group : List.of("cloud_init", "ha")) {
      JsonTree.Member byDefault = fullEntry.get(group).isNull() ? fields.remove(group) : null;
      if (byDefault != null) {
        boolean none = byDefault.value() instanceof JsonTree.Null;
        fitted.put(List.of(group), none ? null : Json.Null.NULL);
      }
    }
    Map<String, FieldValue> own = declaredValues(entry, type, texts);
    Map<String, FieldValue> all = declaredValues(fullEntry, type, texts);
    declaredValues(fields.values(), type)
        .forEach((key, byDefault) -> {
          FieldValue mine = own.get(key);
          FieldValue declared = mine == null ? all.get(key) : mine;
          boolean same = declared != null && same(type, key, byDefault.value(), declared.value());
          if (mine == null && !same) {
            fitted.put(
                byDefault.path(), declared == null ? Json.Null.NULL : declared.in(fullEntry));
          } else if (mine != null && same && mine.path().equals(byDefault.path())) {
            fitted.put(mine.path(), null);
          }
        });
    return fitted.object();
  }

  /**
   * Each of these fields causes a cloud-init drive to be created. The {@code cloud_init} group also
   * creates the drive, unless the group is disabled.
   */
  private static void impliedDrive(Map<String, JsonTree.Member> fields) {
    JsonTree.Member group = fields.get("cloud_init");
    boolean implied =
        group == null
            ? fields.containsKey("ssh_keys") || fields.containsKey("password")
            : group.value() instanceof JsonTree.Obj object && object.find("enable") == null;
    if (implied) {
      List<JsonTree.Member> members = new ArrayList<>();
      if (group != null && group.value() instanceof JsonTree.Obj object) {
        members.addAll(object.members());
      }
      members.add(new JsonTree.Member(0, 0, "enable", new JsonTree.Flag(0, 0, true)));
      fields.put(
          "cloud_init", new JsonTree.Member(0, 0, "cloud_init", new JsonTree.Obj(0, 0, members)));
    }
  }

  /** A declared value with its path in the entry. */
  private record FieldValue(List<String> path, JsonTree value) {
    Json in(Json.Obj entry) {
      Json value = entry;
      for (String name : path) {
        value = value.asObject().get(name);
      }
      return value;
    }
  }

  private static Map<String, FieldValue> declaredValues(
      Json.Obj entry, GuestType type, VmidText texts) {
    return texts.fill(JsonTreeReader.read(JsonText.write(entry))) instanceof JsonTree.Obj object
        ? declaredValues(object.members(), type)
        : Map.of();
  }

  /**
   * Collects all declared values. Values that have a config key are indexed by that key, because
   * the same key can be declared in several places.
   */
  private static Map<String, FieldValue> declaredValues(
      Iterable<JsonTree.Member> fields, GuestType type) {
    var declared = new LinkedHashMap<String, FieldValue>();
    for (JsonTree.Member member : fields) {
      String name = member.name();
      SchemaField field = SchemaFields.ENTRY.find(name);
      if (field == null || member.comment()) {
        continue;
      }
      boolean options = field.shape() instanceof FieldShape.Options;
      SchemaFields inner =
          field.shape() instanceof FieldShape.Group(SchemaFields group) ? group : null;
      if ((options || inner != null) && member.value() instanceof JsonTree.Obj object) {
        for (JsonTree.Member one : object.members()) {
          if (!one.comment()) {
            String key = options ? one.name() : key(inner, name + ".", one.name(), type);
            declared.put(key, new FieldValue(List.of(name, one.name()), one.value()));
          }
        }
      } else {
        declared.put(
            key(SchemaFields.ENTRY, "", name, type), new FieldValue(List.of(name), member.value()));
      }
    }
    declared.remove(CREATION_ONLY);
    return declared;
  }

  private static String key(
      @Nullable SchemaFields table, String prefix, String name, GuestType type) {
    SchemaField field = table == null ? null : table.find(name);
    boolean vm = type == GuestType.QEMU;
    return switch (field == null ? new FieldShape.Flag() : field.shape()) {
      case FieldShape.Key(String key) -> key.endsWith("[n]") ? name : key;
      case FieldShape.SshKeys _ -> vm ? "sshkeys" : CREATION_ONLY;
      case FieldShape.Secret _ -> vm ? "cipassword" : CREATION_ONLY;
      case FieldShape.RootDisk _ -> vm ? "scsi0" : "rootfs";
      default -> prefix + name;
    };
  }

  /** True if a default is equivalent to the value in an entry. */
  private boolean same(GuestType type, String key, JsonTree byDefault, JsonTree declared) {
    if (byDefault instanceof JsonTree.Null || declared instanceof JsonTree.Null) {
      return byDefault instanceof JsonTree.Null && declared instanceof JsonTree.Null;
    }
    if (key.equals("cipassword")) {
      // Proxmox does not return the value, so any existing value counts as equal.
      return true;
    }
    if (keys.find(type, key) == null || key.equals("sshkeys")) {
      return words(byDefault).equals(words(declared));
    }
    var reader =
        new SettingReader(
            type, keys, ignoredFindings, new UnknownKeyFindings(ignoredFindings, () -> true));
    Setting one = reader.read(key, key, byDefault);
    return one != null && one.equals(reader.read(key, key, declared));
  }

  private static List<String> words(JsonTree value) {
    return value instanceof JsonTree.Arr list
        ? list.elements().stream().map(JsonTree::describe).toList()
        : List.of(value.describe());
  }

  /** The members of an entry that is being edited. */
  private static final class Members {
    private final SequencedMap<String, Json> members;

    Members(Json.Obj entry) {
      members = new LinkedHashMap<>(entry.members());
    }

    /**
     * Sets the value at a path. Passing null removes the value, and also removes the enclosing
     * group if that group becomes empty.
     */
    void put(List<String> path, @Nullable Json value) {
      String name = path.getFirst();
      Json next = value;
      if (path.size() > 1) {
        var group = new Members(members.getOrDefault(name, Json.Null.NULL).asObject());
        group.put(path.subList(1, path.size()), value);
        next = group.members.isEmpty() ? null : group.object();
      }
      if (next == null) {
        members.remove(name);
      } else {
        members.put(name, next);
      }
    }

    Json.Obj object() {
      return new Json.Obj(members);
    }
  }
}
