package pivm.cli.guests;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.adopt.EntryUpdate;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.proxmox.json.Json;

/** The JSON output of an import. Every variant of the command prints a single JSON object. */
final class ImportReport {
  private @Nullable Path manifest;
  private final List<Json> imported = new ArrayList<>();
  private final List<Json> updated = new ArrayList<>();
  private final List<Json> left = new ArrayList<>();
  private final SortedMap<String, List<String>> objects = new TreeMap<>();

  void imported(Path file, List<ObservedGuest> guests) {
    manifest = file;
    guests.forEach(guest -> imported.add(Json.of(guest.vmid())));
  }

  void updated(Path file, int vmid, EntryUpdate.Result result) {
    updated.add(
        Json.object()
            .put("vmid", vmid)
            .put("manifest", file.toString())
            .put("changed", texts(result.changed()))
            .put("differs", texts(result.left()))
            .build());
  }

  void objects(String collection, List<String> ids) {
    ids.forEach(id -> objects.computeIfAbsent(collection, _ -> new ArrayList<>()).add(id));
  }

  boolean hasObjects() {
    return objects.values().stream().anyMatch(ids -> !ids.isEmpty());
  }

  void left(int vmid, String reason) {
    left.add(Json.object().put("vmid", vmid).put("reason", reason).build());
  }

  /**
   * Returns the complete output.
   *
   * @param terraform resources to remove from Terraform's state; null if not requested
   */
  Json form(@Nullable Json terraform) {
    Json.Builder form = Json.object();
    if (manifest != null) {
      form.put("manifest", manifest.toString());
    }
    form.put("imported", Json.array(imported))
        .put("updated", Json.array(updated))
        .put("left", Json.array(left));
    objects.forEach((collection, ids) -> form.put(collection, texts(ids)));
    if (terraform != null) {
      form.put("terraform", terraform);
    }
    return form.build();
  }

  static Json texts(List<String> all) {
    return Json.array(all, text -> Json.of(text));
  }
}
