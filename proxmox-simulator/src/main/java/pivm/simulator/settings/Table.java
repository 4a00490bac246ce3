package pivm.simulator.settings;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.simulator.config.Digests;
import pivm.simulator.json.Doc;
import pivm.simulator.json.JsonIn;
import pivm.simulator.schema.Checker;
import pivm.simulator.schema.Method;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Settings;

/** The definition of a table's rows, read from {@code tables.txt}. */
public final class Table {
  /** Parameters that only control how the call behaves, and aren't stored. */
  private static final Set<String> CONTROL_PARAMETERS =
      Set.of(
          "digest",
          "delete",
          "lock-token",
          "force",
          "keep",
          "rename",
          "running",
          "pending",
          "check-connection");

  private final String path;
  private final Map<String, String> rules;
  private final @Nullable String key;
  private @Nullable Table parent;

  Table(String path, Map<String, String> rules) {
    this.path = path;
    this.rules = rules;
    this.key =
        path.endsWith("}") ? path.substring(path.lastIndexOf('{') + 1).replace("}", "") : null;
  }

  void parent(Table newParent) {
    parent = newParent;
  }

  /** The API path of a row, with parameter names in braces. */
  public String path() {
    return path;
  }

  /** The path of the list; null if there is always exactly one row. */
  public @Nullable String listPath() {
    return key == null ? null : path.substring(0, path.lastIndexOf('/'));
  }

  /** Returns true if these rows are children of rows in the other table. */
  boolean isBelow(Table other) {
    String list = listPath();
    return other.key != null
        && other != this
        && (path.startsWith(other.path + "/") || other.path.equals(list));
  }

  /**
   * A request to the table.
   *
   * @param method the API call
   * @param values the call's parameters, including those in the path
   */
  public record TableRequest(Settings settings, Method method, Map<String, Object> values) {
    String text(String name) {
      var value = values.get(name);
      return value == null ? "" : Checker.text(value);
    }

    /** Returns the names in a list parameter, regardless of how the list is formatted. */
    List<String> names(String name) {
      return values.get(name) instanceof List<?> items
          ? items.stream().map(Checker::text).toList()
          : List.of(text(name).split("[,; ]+"));
    }

    /**
     * Returns true if the call supports this flag and the flag is set. Some calls accept unknown
     * flags without an error.
     */
    boolean wants(String flag) {
      return method.knows(flag) && text(flag).equals("1");
    }

    boolean has(String name) {
      return values.containsKey(name);
    }
  }

  private String rows(TableRequest request) {
    var list = listPath();
    return Refusal.fill(list != null ? list : path, request.values());
  }

  /** Adds the table's built-in rows, if there are any. */
  void fill(Settings settings) {
    var given = rules.get("given");
    if (given != null) {
      for (var one : (List<?>) Objects.requireNonNull(JsonIn.read("[" + given + "]"))) {
        var row = (Doc) Objects.requireNonNull(one);
        String name = String.valueOf(row.text(keyName()));
        settings.table(String.valueOf(listPath())).put(name, row.remove(keyName()));
      }
    }
  }

  /** Returns all rows in the list format. */
  public List<Doc> list(TableRequest request) {
    needParent(request);
    var rows = Pending.view(request, rows(request));
    String digest = shownDigest(request, rows);
    List<Doc> found = new ArrayList<>();
    String type = request.text("type");
    rows.forEach((id, row) -> {
      if (type.isEmpty() || type.equals(row.text("type"))) {
        found.add(shown("list", id, row, digest));
      }
    });
    return found;
  }

  /** Returns a row. */
  public Doc read(TableRequest request) {
    needParent(request);
    var rows = Pending.view(request, rows(request));
    String id = id(request);
    var row = rows.get(id);
    if (key == null) {
      var one = row == null ? new Doc() : row;
      boolean bare = one.isEmpty() && !path.endsWith("/options");
      return bare
          ? one
          : new Doc().putAll(one).put("digest", digest(one.isEmpty() ? Map.of() : rows));
    }
    if (row == null) {
      throw refusal("unread", request);
    }
    return shown("row", id, row, shownDigest(request, rows));
  }

  /** Adds a row. */
  public void create(TableRequest request) {
    needParent(request);
    var rows = request.settings().table(rows(request));
    String id = id(request);

    if (rows.containsKey(id)) {
      throw refusal("exists", request);
    }
    var row = new Doc();
    checkOptions(request, request.text("type"), true);
    pairs("set").forEach((name, value) -> row.put(name, number(value)));
    takeFlag(request, rows);
    row.putAll(valuesToStore(request));
    insert(request, rows, id, row);
  }

  private void insert(TableRequest request, Map<String, Doc> rows, String id, Doc row) {
    Map<String, Doc> ordered = new TreeMap<>(rows);
    ordered.put(id, row);
    request.settings().replace(rows(request), ordered);
  }

  /** Changes a row. */
  public void change(TableRequest request) {
    needParent(request);
    var rows = request.settings().table(rows(request));
    String id = id(request);
    checkDigest(request, rows);
    var row = key == null ? rows.computeIfAbsent(id, i -> new Doc()) : rows.get(id);
    if (row == null) {
      throw refusal("unchanged", request);
    }
    checkOptions(request, String.valueOf(row.text("type")), false);
    var stored = valuesToStore(request);
    for (String name : request.names("delete")) {
      if (stored.has(name)) {
        throw ApiError.die("cannot set and delete property '" + name + "' at the same time!");
      }
      row.remove(name);
    }
    takeFlag(request, rows);
    row.putAll(stored);
  }

  /** Refuses the options of other types, if the table lists the options of this one. */
  private void checkOptions(TableRequest request, String type, boolean create) {
    String listed = rules.get("type-" + type);
    if (listed == null) {
      return;
    }
    var plugin = Plugin.of(rules.getOrDefault("required-" + type, ""), "", listed);
    String failed = failed(create ? "add" : "update");
    Map<String, String> given = new LinkedHashMap<>();
    valuesToStore(request).names().forEach(name -> given.put(name, request.text(name)));
    given.remove("type");
    if (request.wants("check-connection")) {
      throw ApiError.die(failed + "Connection refused");
    }
    for (String name : request.names("delete")) {
      if (plugin.required().contains(name)) {
        throw ApiError.die(
            failed
                + "section '"
                + id(request)
                + "' - missing value for required option '"
                + name
                + "'");
      }
    }
    if (create && isPermanent(type)) {
      throw ApiError.die(failed + "unable to create builtin type '" + type + "'");
    }
    plugin.check(failed, given, create);
    if (request.has("delete")) {
      plugin.checkDeleted(failed, request.names("delete"), given);
    }
  }

  /** Deletes a row and its children. */
  public void delete(TableRequest request) {
    needParent(request);
    String table = rows(request);
    var rows = request.settings().table(table);
    checkDigest(request, rows);
    String id = id(request);
    if (!rows.containsKey(id) && rules.containsKey("undeleted")) {
      throw refusal("undeleted", request);
    }
    if (!isPermanent(id)) {
      rows.remove(id);
      request.settings().drop(table + "/" + id);
    }
  }

  /**
   * Checks that the row exists.
   *
   * @throws ApiError the same error as when reading that row
   */
  public void need(TableRequest request) {
    if (!request.settings().rows(rows(request)).containsKey(id(request))) {
      throw refusal("unread", request);
    }
  }

  private void needParent(TableRequest request) {
    if (parent != null) {
      parent.need(request);
    }
  }

  private String id(TableRequest request) {
    return key == null ? "" : request.text(key);
  }

  private String keyName() {
    var name = rules.get("key");
    return name != null ? name : String.valueOf(key);
  }

  private ApiError refusal(String rule, TableRequest request) {
    var text = rules.get(rule);
    return Refusal.read(text != null ? text : "500 no such entry '" + id(request) + "'")
        .with(request.values());
  }

  /** Returns the parameters to store, omitting path parameters, empty values and secrets. */
  private Doc valuesToStore(TableRequest request) {
    var row = new Doc();
    request
        .values()
        .forEach((name, value) -> {
          boolean keyInRow = name.equals(rules.get("key")) || name.equals(rules.get("within"));
          if (!CONTROL_PARAMETERS.contains(name)
              && !name.equals(rules.get("secret"))
              && (keyInRow || !path.contains("{" + name + "}"))
              && !Checker.text(value).isEmpty()) {
            row.put(name, request.method().typed(name, value));
          }
        });
    var text = rules.get("lines");
    if (text != null && row.text(text) != null) {
      row.put(text, String.valueOf(row.text(text)).stripTrailing() + "\n");
    }
    var sorted = rules.get("sorted");
    if (sorted != null && row.text(sorted) != null) {
      row.put(sorted, String.join(",", new TreeSet<>(List.of(request.text(sorted).split(",")))));
    }
    var packed = rules.get("packed");
    if (packed != null && row.text(packed) != null) {
      row.put(packed, unpacked(String.valueOf(row.text(packed))));
    }
    return row;
  }

  /** Decodes standard or URL-safe Base64, like decode_base64url. */
  private static String unpacked(String text) {
    byte[] data = Base64.getMimeDecoder().decode(text.replace('-', '+').replace('_', '/'));
    return new String(data, StandardCharsets.UTF_8);
  }

  private static Object number(String text) {
    return text.matches("\\d+") ? (Object) Long.valueOf(text) : text;
  }

  private Map<String, String> pairs(String rule) {
    Map<String, String> pairs = new LinkedHashMap<>();
    for (String word : rules.getOrDefault(rule, "").split(" ")) {
      int equals = word.indexOf('=');
      if (!word.isEmpty()) {
        pairs.put(equals < 0 ? word : word.substring(0, equals), word.substring(equals + 1));
      }
    }
    return pairs;
  }

  private Doc shown(String rule, String id, Doc row, @Nullable String digest) {
    if (!rules.containsKey(rule)) {
      return new Doc().putAll(row).put(keyName(), id).put("digest", digest);
    }
    var shown = new Doc();
    pairs(rule)
        .forEach((name, standard) -> {
          if (name.equals("*")) {
            shown.putAll(row);
          } else if (name.equals(keyName())) {
            shown.put(name, id);
          } else if (name.equals("digest")) {
            shown.put(name, digest);
          } else if (row.has(name)) {
            shown.put(
                name,
                name.equals(rules.get("typed"))
                    ? String.valueOf(row.text(name)).replaceFirst(".*type=([^,]*).*", "$1")
                    : row.get(name));
          } else if (!standard.equals(name)) {
            shown.put(name, number(standard));
          }
        });
    return shown;
  }

  /** The pending and the running configuration have no digest, because they are not the file. */
  private static @Nullable String shownDigest(TableRequest request, Map<String, Doc> rows) {
    return request.wants("pending") || request.wants("running") ? null : digest(rows);
  }

  private static String digest(Map<String, Doc> rows) {
    return Digests.sha1(rows.isEmpty() ? "" : rows.toString());
  }

  private void checkDigest(TableRequest request, Map<String, Doc> rows) {
    if (request.has("digest") && !request.text("digest").equals(digest(rows))) {
      throw ApiError.die(
          failed("update")
              + "detected modified configuration - file changed by other user? Try again.");
    }
  }

  private boolean isPermanent(String name) {
    return pairs("permanent").containsKey(name);
  }

  private void takeFlag(TableRequest request, Map<String, Doc> rows) {
    String flag = rules.get("single");
    if (flag != null && request.wants(flag)) {
      rows.values().forEach(row -> row.remove(flag));
    }
  }

  private String failed(String verb) {
    return rules.containsKey("failed") ? verb + " " + rules.get("failed") + " " : "";
  }
}
