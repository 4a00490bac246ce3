package pivm.engine.kinds.collection;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.proxmox.json.Json;

/** Writes one entry for every node where all of several nodes would get the same. */
public record EveryNode(ClusterCollection row, DesiredObjects declared, Set<String> nodes) {
  public List<Json.Obj> entries(List<Json.Obj> imported) {
    return joined(
        imported, entry -> entry.text("id", ""), (entry, id) -> entry.with("id", Json.of(id)));
  }

  public List<ManifestChange.SetObject> edits(List<ManifestChange.SetObject> edits) {
    return joined(
        edits,
        ManifestChange.SetObject::id,
        (edit, id) -> new ManifestChange.SetObject(row.word(), id, edit.fields()));
  }

  /** A node that has its own entry keeps it, so nothing is joined for that object. */
  private <T> List<T> joined(
      List<T> items, Function<T, String> id, BiFunction<T, String, T> renamed) {
    if (nodes.size() < 2 || !(row.scope() instanceof ObjectScope.EachNode)) {
      return items;
    }
    Function<T, T> general = one -> renamed.apply(one, row.forEveryNode(id.apply(one)));
    Map<T, Long> alike =
        items.stream()
            .filter(one -> !declared.objects().containsKey(id.apply(one)))
            .collect(Collectors.groupingBy(general, Collectors.counting()));
    return items.stream()
        .map(one ->
            alike.getOrDefault(general.apply(one), 0L) == nodes.size() ? general.apply(one) : one)
        .distinct()
        .toList();
  }
}
