package pivm.engine.kinds.guest.adopt;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.edit.ManifestWriter;
import pivm.proxmox.GuestType;
import pivm.proxmox.json.Json;

/**
 * A complete manifest entry of a guest, with every field that can be declared.
 *
 * @param text a manifest with only that entry
 * @param fields values by path, {@code [memory]} or {@code [options, onboot]}; HA is a single field
 */
public record FullEntry(String text, SequencedMap<List<String>, Json> fields) {
  public FullEntry {
    fields = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(fields));
  }

  public static FullEntry of(ObservedGuest guest, Inventory inventory) {
    Json.Obj entry =
        GuestImport.entry(guest, inventory.cluster(), GuestImport.Form.COMPLETE).json();
    if (guest.type() == GuestType.QEMU && !entry.has("cloud_init")) {
      // Otherwise, any field that an edit adds to this group would turn cloud-init on.
      entry = entry.with("cloud_init", Json.object().put("enable", false).build());
    }
    var fields = new LinkedHashMap<List<String>, Json>();
    entry
        .members()
        .forEach((name, value) -> {
          if (value instanceof Json.Obj group && !name.equals("ha")) {
            group.members().forEach((inner, one) -> fields.put(List.of(name, inner), one));
          } else {
            fields.put(List.of(name), value);
          }
        });
    return new FullEntry(ManifestWriter.manifest(List.of(entry)), fields);
  }

  public @Nullable Json get(List<String> path) {
    return fields.get(path);
  }
}
