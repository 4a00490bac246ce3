package pivm.engine.model.manifest.read;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.text.JsonTree;
import pivm.proxmox.GuestType;

/**
 * Fields that are shared by several guests in a file. The {@code defaults} apply to all entries,
 * whereas {@code profiles} apply only to the entries that name them.
 *
 * @param storage the storage for first disks, {@code STORAGE} or {@code STORAGE:SIZE}
 */
public record SharedFields(
    EntryLayer defaults, @Nullable String storage, Map<String, EntryLayer> profiles) {
  public static final SharedFields NONE = new SharedFields(EntryLayer.NONE, null, Map.of());

  public static SharedFields read(JsonTree.Obj manifest, Findings findings) {
    JsonTree.Member defaults = manifest.find("defaults");
    EntryLayer layer = defaults == null ? EntryLayer.NONE : layer(defaults, "defaults", findings);
    var fields = new LinkedHashMap<>(layer.fields());
    // In the defaults, this field only selects the storage for new disks. In a profile or an entry,
    // it declares the disk itself.
    JsonTree.Member storage = fields.remove("storage");
    return new SharedFields(
        new EntryLayer(layer.start(), layer.end(), true, fields),
        storage == null ? null : storage(storage.value(), findings),
        profiles(manifest.find("profiles"), findings));
  }

  private static Map<String, EntryLayer> profiles(
      JsonTree.@Nullable Member member, Findings findings) {
    if (member == null) {
      return Map.of();
    }
    if (!(member.value() instanceof JsonTree.Obj object)) {
      findings.wrong(member.value(), "profiles", "write {\"NAME\": {\"FIELD\": VALUE}}");
      return Map.of();
    }
    var profiles = new LinkedHashMap<String, EntryLayer>();
    new MemberCheck(findings)
        .read(object, _ -> null)
        .forEach((name, one) -> {
          EntryLayer layer = layer(one, "profiles." + name, findings);
          JsonTree.Member nested = layer.fields().get("profile");
          if (nested != null) {
            findings.error(
                nested.start(),
                "a profile can't include another profile; list both in the guests'"
                    + " entries: \"profile\": [\"A\", \"B\"]");
          }
          onlyOneType(layer, findings);
          profiles.put(name, layer);
        });
    return Collections.unmodifiableMap(profiles);
  }

  /**
   * The defaults apply to both guest types, and each type takes the fields that it supports. A
   * profile that sets a type only applies to guests of that type.
   */
  private static void onlyOneType(EntryLayer profile, Findings findings) {
    JsonTree.Member named = profile.fields().get("type");
    for (GuestType type : GuestType.values()) {
      if (named != null && type.manifestName().equals(named.value().scalar())) {
        profile.fields().values().stream()
            .filter(member -> !SchemaFields.ENTRY.get(member.name()).types().contains(type))
            .forEach(member ->
                findings.error(
                    member.start(),
                    member.name() + " can't be used with type " + type.manifestName()));
      }
    }
  }

  private static EntryLayer layer(JsonTree.Member member, String name, Findings findings) {
    JsonTree value = member.value();
    findings.within(member.start(), value.end(), name.replace("profiles.", "profile "));
    if (!(value instanceof JsonTree.Obj object)) {
      findings.wrong(value, name, "it must be an object");
      return EntryLayer.NONE;
    }
    SequencedMap<String, JsonTree.Member> fields =
        new MemberCheck(findings).read(object, SchemaFields.ENTRY, name + ".");
    for (String own : List.of("vmid", "except")) {
      JsonTree.Member wrong = fields.remove(own);
      if (wrong != null) {
        findings.error(
            wrong.start(), name + " can't contain " + own + "; set it in each guest's entry");
      }
    }
    return new EntryLayer(object.start(), object.end(), true, fields);
  }

  private static @Nullable String storage(JsonTree value, Findings findings) {
    String text = value.scalar();
    try {
      if (value instanceof JsonTree.Text
          && text != null
          && DiskSetting.parse(GuestType.QEMU, "scsi0", text) instanceof DiskSetting.Allocate disk
          && disk.options().isEmpty()) {
        return disk.bytes() == null ? disk.storage() : disk.text();
      }
    } catch (IllegalArgumentException wrong) {
      // This error isn't reported here, because the message below explains it better.
    }
    findings.wrong(value, "defaults.storage", "write STORAGE or STORAGE:GIB");
    return null;
  }

  /**
   * Combines the layers of an entry with the profiles and defaults below them.
   *
   * @param own the entry's own layers, the lowest first
   */
  public EntryLayers under(JsonTree.Obj entry, List<EntryLayer> own, Findings findings) {
    var all = new ArrayList<EntryLayer>();
    all.add(defaults);
    JsonTree.Member named = new EntryLayers(entry, own).find("profile");
    if (named == null) {
      named = defaults.fields().get("profile");
    }
    if (named != null && !(named.value() instanceof JsonTree.Null)) {
      List<JsonTree> names =
          named.value() instanceof JsonTree.Arr list ? list.elements() : List.of(named.value());
      names.forEach(name -> all.add(profile(name, findings)));
    }
    all.addAll(own);
    return new EntryLayers(entry, all);
  }

  private EntryLayer profile(JsonTree name, Findings findings) {
    EntryLayer profile = name instanceof JsonTree.Text text ? profiles.get(text.value()) : null;
    if (profile != null) {
      return profile;
    }
    findings.error(
        name.start(),
        name instanceof JsonTree.Text text
            ? "there is no profile "
                + text.value()
                + (profiles.isEmpty()
                    ? " in this file; define it at the top level, next to \"guests\": \"profiles\": {\""
                        + text.value()
                        + "\": {…}}"
                    : NearestName.hint(text.value(), profiles.keySet()))
            : "profile contains "
                + name.describe()
                + "; it must be a profile name or a list of names");
    return EntryLayer.NONE;
  }
}
