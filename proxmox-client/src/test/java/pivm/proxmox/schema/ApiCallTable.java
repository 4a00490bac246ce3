package pivm.proxmox.schema;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import pivm.proxmox.json.Json;

/** Makes {@code api-calls.tsv} from the recorded schema of the API. */
final class ApiCallTable {

  /**
   * The part of the API that PIVM calls, and all of the datacenter's, so that a new row finds its
   * calls.
   */
  private static final Pattern IN_USE =
      Pattern.compile(
          "/version|/pools.*|/storage.*|/nodes"
              + "|/access/.*|/cluster/.*"
              + "|/nodes/\\{node\\}/(status|version|tasks.*|storage.*|vzdump.*|network.*|dns|hosts"
              + "|apt/(update|versions|repositories)|certificates/.*|ceph/pool.*|sdn/.*|rrddata|replication.*|time|services.*|config|lxc.*|qemu.*"
              + "|query-url-metadata|query-oci-repo-tags|aplinfo|capabilities/.*|hardware/.*|firewall.*)");

  private static final Pattern LEFT_OUT =
      Pattern.compile("/nodes/.*(mtunnel.*|websocket|dbus-vmstate|/rrd|file-restore.*)");

  private ApiCallTable() {}

  static String make(Json.Obj schema, Json.Obj guests) {
    List<String> lines = new ArrayList<>();
    lines.add("# Calls of the API in use, with their parameters. Made by TableTool; do not edit.");
    schema.list("methods").stream()
        .map(Json::asObject)
        .filter(method -> inUse(method.text("path", "")))
        .sorted(
            Comparator.comparing((Json.Obj method) -> method.text("path", ""))
                .thenComparing(method -> method.text("method", "")))
        .forEach(method -> add(lines, method, guests, schema.get("formats").asObject()));
    return String.join("\n", lines) + "\n";
  }

  private static boolean inUse(String path) {
    return IN_USE.matcher(path).matches() && !LEFT_OUT.matcher(path).matches();
  }

  private static void add(List<String> lines, Json.Obj method, Json.Obj guests, Json.Obj formats) {
    String path = method.text("path", "");
    Json.Obj parameters = properties(method.get("parameters").asObject());
    boolean config =
        path.matches("/nodes/\\{node\\}/(qemu|lxc)(/\\{vmid\\}/config)?")
            && !"GET".equals(method.text("method"));
    Set<String> guestKeys =
        config
            ? guests.get(path.contains("/qemu") ? "qemu" : "lxc").asObject().members().keySet()
            : Set.of();
    var missing = new TreeSet<>(guestKeys);
    missing.removeAll(parameters.members().keySet());
    lines.add(
        new LineWriter(method.text("method", ""))
            .field(path)
            .flag(config, "guest-keys")
            .attribute("but", missing.isEmpty() ? null : String.join("|", missing))
            .toString());
    new TreeMap<>(parameters.members())
        .forEach((name, parameter) -> {
          if (!guestKeys.contains(name)) {
            addParameter(lines, name, parameter.asObject(), formats);
          }
        });
  }

  private static String parameter(String name, Json.Obj parameter) {
    ValueKind kind = Kinds.of(name, parameter);
    List<Json> index = parameter.list("index");
    return new LineWriter("")
        .field(name)
        .field((kind == ValueKind.PROPERTY_STRING ? ValueKind.TEXT : kind).name())
        .flag(!parameter.flag("optional"), "required")
        .flag(parameter.flag("repeated"), "repeated")
        .flag(parameter.flag("default_key"), "default-key")
        .attribute("requires", parameter.text("requires"))
        .attribute(
            "index", index.isEmpty() ? null : index.get(0).asText() + "-" + index.get(1).asText())
        .constraint(parameter, kind, parameter.text("default"))
        .toString();
  }

  /** Merges the alternatives of a schema. What only one of them requires is optional. */
  private static Json.Obj properties(Json.Obj schema) {
    Json.Builder all = schema.get("properties").asObject().toBuilder();
    schema.get("allOf").objects().forEach(part -> properties(part).members().forEach(all::put));
    for (Json.Obj alternative : schema.get("oneOf").objects()) {
      properties(alternative)
          .members()
          .forEach((name, one) -> all.put(name, optional(one.asObject())));
    }
    if (schema.has("type-property-schema")) {
      all.put(schema.text("type-property", ""), schema.get("type-property-schema"));
    }
    return all.build();
  }

  private static Json.Obj optional(Json.Obj parameter) {
    return parameter.with("optional", Json.of(true));
  }

  /** A list is described by its elements, and a property string is followed by its parts. */
  private static void addParameter(
      List<String> lines, String name, Json.Obj parameter, Json.Obj formats) {
    Json.Builder merged = (parameter.has("oneOf") ? optional(parameter) : parameter).toBuilder();
    merged.put("repeated", "array".equals(parameter.text("type")));
    parameter.get("items").asObject().without("optional").members().forEach(merged::put);
    lines.add(parameter(name, merged.build()));
    var parts = new TreeMap<String, Json>();
    for (Json.Obj one :
        parameter.has("oneOf") ? parameter.get("oneOf").objects() : List.of(parameter)) {
      String format = one.get("items").asObject().text("format", one.text("format", ""));
      parts.putAll(properties(formats.get(format).asObject()).members());
    }
    parts.forEach((part, one) -> lines.add("\t" + parameter(part, one.asObject())));
  }
}
