package pivm.engine.kinds.guest.compare;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import pivm.engine.model.manifest.DiskSetting;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.config.WordList;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.ValueKind;

/**
 * Builds a config value that has the requested parts of the declared value, and all other parts of
 * the guest's own value.
 *
 * @param parts the names of the requested parts
 */
public record PartialValue(GuestKey key, String name, Set<String> parts) {

  /**
   * @param actual the guest's value; empty if it has none
   */
  String of(String declared, String actual) {
    if (key.kind() == ValueKind.TAGS) {
      Set<String> tags = WordList.tags(actual);
      tags.removeAll(parts);
      WordList.tags(declared).stream().filter(parts::contains).forEach(tags::add);
      return WordList.joinTags(tags);
    }
    DiskSetting wanted = GuestValues.disk(key.guestType(), name, declared);
    if (wanted != null) {
      DiskSetting present = GuestValues.disk(key.guestType(), name, actual);
      return present == null || (parts.contains(GuestValues.VOLUME) && !wanted.makesVolume())
          ? declared
          : disk(wanted, present).text();
    }
    PropertyString mine = PropertyString.parseLeniently(key, declared);
    PropertyString theirs = PropertyString.parseLeniently(key, actual);
    if (mine.isOn("base64") != theirs.isOn("base64")) {
      return declared;
    }
    var names = new TreeSet<>(parts);
    SequencedMap<String, String> mixed = mixed(mine.values(), theirs.values(), names);
    // A requested part takes with it the parts that Proxmox would refuse beside it.
    for (List<String> pair : List.of(List.of("ip", "gw"), List.of("ip6", "gw6"))) {
      if (mixed.containsKey(pair.getLast())
          && !mixed.getOrDefault(pair.getFirst(), "").contains("/")) {
        names.addAll(pair);
      }
    }
    if (mixed.containsKey("host") && mixed.containsKey("mapping")) {
      names.addAll(List.of("host", "mapping"));
    }
    return new PropertyString(key.parts(), mixed(mine.values(), theirs.values(), names)).print();
  }

  /** Variant for the guest's value as an import writes it, where a disk is a storage and a size. */
  public String inEntry(String declared, String imported) {
    DiskSetting wanted = GuestValues.disk(key.guestType(), name, declared);
    if (wanted != null
        && !parts.contains(GuestValues.VOLUME)
        && GuestValues.disk(key.guestType(), name, imported)
            instanceof DiskSetting.Allocate(String storage, Long bytes, var options)) {
      return new DiskSetting.Allocate(
              parts.contains(GuestValues.STORAGE)
                  ? Objects.requireNonNullElse(wanted.storage(), storage)
                  : storage,
              parts.contains(GuestValues.SIZE) ? wanted.bytes() : bytes,
              mixed(wanted.options(), options, parts))
          .text();
    }
    return of(declared, imported);
  }

  private DiskSetting disk(DiskSetting wanted, DiskSetting present) {
    boolean moves = parts.contains(GuestValues.STORAGE);
    var names = new TreeSet<>(parts);
    if (moves) {
      names.add("format");
    }
    SequencedMap<String, String> options = mixed(wanted.options(), present.options(), names);
    Long bytes = parts.contains(GuestValues.SIZE) ? wanted.bytes() : null;
    return switch (present) {
      case DiskSetting.Attach(String volume, Long size, _) ->
          moves && wanted.makesVolume()
              ? new DiskSetting.Allocate(
                  Objects.requireNonNull(wanted.storage()),
                  bytes != null || wanted.bytes() == null ? wanted.bytes() : size,
                  options)
              : new DiskSetting.Attach(volume, bytes, options);
      case DiskSetting.CdRom(var medium, _) ->
          wanted.makesVolume() && moves ? wanted : new DiskSetting.CdRom(medium, options);
      case DiskSetting.Passthrough(String path, _) ->
          wanted.makesVolume() && moves ? wanted : new DiskSetting.Passthrough(path, options);
      case DiskSetting.BindMount(String path, _) ->
          wanted.makesVolume() && moves ? wanted : new DiskSetting.BindMount(path, options);
      case DiskSetting.Allocate _, DiskSetting.Import _ -> wanted;
    };
  }

  private static SequencedMap<String, String> mixed(
      Map<String, String> declared, Map<String, String> actual, Set<String> names) {
    var mixed = new LinkedHashMap<>(actual);
    mixed.keySet().removeIf(part -> names.contains(ValueComparer.normalName(part)));
    declared.forEach((part, value) -> {
      if (names.contains(ValueComparer.normalName(part))) {
        mixed.put(part, value);
      }
    });
    return mixed;
  }
}
