package pivm.assistant;

import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.proxmox.json.Json;

/** Adds the datacenter's collections to the kinds that tools take. */
final class KindSchema {
  /** Marks a list of kinds in {@code tools.json}. */
  private static final Json MARK = Json.of("host_updates");

  private static final String OTHER = "other";

  private KindSchema() {}

  /** Gives {@code show_infrastructure} its own kinds; other tools are returned as they are. */
  static Json.Obj completed(Json.Obj tool) {
    if (!"show_infrastructure".equals(tool.text("name"))) {
      return tool;
    }
    Json.Obj schema = tool.get("inputSchema").asObject();
    Json.Obj fields = schema.get("properties").asObject();
    Json.Obj kind =
        fields.get("kind").asObject().with("enum", Json.texts(InfrastructureTool.Kind.words()));
    return tool.with("inputSchema", schema.with("properties", fields.with("kind", kind)));
  }

  /** Returns a tool with every kind that it accepts. */
  static Json.Obj accepted(Json.Obj tool) {
    return with(tool, entries(ClusterCollections.ALL));
  }

  /**
   * Returns a tool as clients get it. Models read all tools with each request, so only one lists
   * every collection.
   */
  static Json.Obj offered(Json.Obj tool) {
    return "plan_change".equals(tool.text("name"))
        ? accepted(tool)
        : with(tool, Stream.concat(entries(ClusterCollections.featured()), Stream.of(OTHER)));
  }

  /** Replaces the kind {@code other} with the one that {@code id} or {@code find} begins with. */
  static Json.Obj resolved(Json.Obj arguments) {
    String kind = kindField(arguments);
    String detail = detailField(arguments);
    if (!OTHER.equals(arguments.text(kind)) || !arguments.has(detail)) {
      return arguments;
    }
    String[] words = arguments.text(detail, "").split("[/ ]", 2);
    return arguments
        .with(kind, Json.of(words[0]))
        .with(detail, Json.of(words.length > 1 ? words[1] : ""));
  }

  /**
   * Says what the kind {@code other} lacks in {@link #resolved} arguments; null for any other kind.
   */
  static @Nullable String unresolved(Json.Obj arguments) {
    return !OTHER.equals(arguments.text(kindField(arguments)))
        ? null
        : "With other, "
            + detailField(arguments)
            + " must begin with one of these kinds: "
            + entries(
                    ClusterCollections.ALL.stream()
                        .filter(row -> !ClusterCollections.featured().contains(row))
                        .toList())
                .collect(Collectors.joining(", "))
            + ".";
  }

  private static String kindField(Json.Obj arguments) {
    return arguments.has("topic") ? "topic" : "kind";
  }

  private static String detailField(Json.Obj arguments) {
    return arguments.has("topic") ? "find" : "id";
  }

  private static Stream<String> entries(List<ClusterCollection> rows) {
    return rows.stream().map(row -> row.kind().entry());
  }

  private static Json.Obj with(Json.Obj tool, Stream<String> kinds) {
    List<Json> more = kinds.map(Json::of).toList();
    return changed(
        tool,
        field ->
            field.with(
                "enum",
                Json.array(Stream.concat(field.list("enum").stream(), more.stream()).toList())));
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
