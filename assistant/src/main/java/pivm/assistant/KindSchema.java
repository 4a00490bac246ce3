package pivm.assistant;

import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.kinds.ResourceKinds;
import pivm.proxmox.json.Json;

/** Adds the datacenter's collections to the kinds that tools take. */
final class KindSchema {
  /** Marks a list of kinds in {@code tools.json}. */
  private static final Json MARK = Json.of("host_updates");

  private KindSchema() {}

  /** Returns a tool with every kind that it accepts. */
  static Json.Obj accepted(Json.Obj tool) {
    List<Json> rows =
        ResourceKinds.COLLECTIONS.stream().map(kind -> Json.of(kind.entry())).toList();
    return changed(
        tool,
        field ->
            field.with(
                "enum",
                Json.array(Stream.concat(field.list("enum").stream(), rows.stream()).toList())));
  }

  /**
   * Returns a tool as clients get it. Models read all tools with each request, so only one lists
   * the collections.
   */
  static Json.Obj offered(Json.Obj tool) {
    return "plan_change".equals(tool.text("name"))
        ? accepted(tool)
        : changed(
            tool,
            field ->
                field
                    .without("enum")
                    .with(
                        "description",
                        Json.of(
                            field.list("enum").stream()
                                .map(Json::asText)
                                .filter(word -> ResourceKinds.ofEntry(String.valueOf(word)) == null)
                                .collect(
                                    Collectors.joining(", ", "", " or a kind of plan_change")))));
  }

  private static Json.Obj changed(Json.Obj schema, UnaryOperator<Json.Obj> change) {
    if (schema.list("enum").contains(MARK)) {
      return change.apply(schema);
    }
    Json.Builder copy = Json.object();
    schema
        .members()
        .forEach((name, value) ->
            copy.put(name, value instanceof Json.Obj inner ? changed(inner, change) : value));
    return copy.build();
  }
}
