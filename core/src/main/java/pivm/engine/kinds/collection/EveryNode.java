package pivm.engine.kinds.collection;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.proxmox.json.Json;

/** Writes one entry for every node where all of several nodes would get the same. */
public record EveryNode(ClusterCollection row, DesiredObjects declared, Set<String> nodes) {
  public List<Json.Obj> entries(List<Json.Obj> imported) {
    return joined(
        imported,
        entry -> entry.text("id", ""),
        (entry, id) -> entry.with("id", Json.of(id)),
        _ -> 0);
  }

  public List<ManifestChange.SetObject> edits(List<ManifestChange.SetObject> edits) {
    return joined(
        edits,
        ManifestChange.SetObject::id,
        (edit, id) -> new ManifestChange.SetObject(row.word(), id, edit.fields()),
        this::exempt);
  }

  /** Counts the nodes that an edit of the existing entry for every node wouldn't affect. */
  private long exempt(ManifestChange.SetObject general) {
    return nodes.stream()
        .filter(_ -> declared.objects().containsKey(general.id()))
        .flatMap(
            node -> Stream.ofNullable(declared.objects().get(row.id(node, row.key(general.id())))))
        .filter(own -> general.fields().stream().allMatch(field -> overrides(own, field)))
        .count();
  }

  /**
   * @param field {@code NAME=VALUE}
   */
  public static boolean overrides(DesiredObject own, String field) {
    return own.absent()
        || field.startsWith("state=")
        || own.settings().containsKey(field.split("=", 2)[0]);
  }

  /** A node that has its own entry keeps it. */
  private <T> List<T> joined(
      List<T> items,
      Function<T, String> id,
      BiFunction<T, String, T> renamed,
      ToLongFunction<T> exempt) {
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
            !declared.objects().containsKey(id.apply(one))
                    && alike.getOrDefault(general.apply(one), 0L)
                            + exempt.applyAsLong(general.apply(one))
                        == nodes.size()
                ? general.apply(one)
                : one)
        .distinct()
        .toList();
  }
}
