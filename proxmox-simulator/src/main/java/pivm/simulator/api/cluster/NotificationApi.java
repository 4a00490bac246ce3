package pivm.simulator.api.cluster;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.config.Digests;
import pivm.simulator.json.Doc;
import pivm.simulator.schema.ApiTable;
import pivm.simulator.schema.Method;
import pivm.simulator.state.ApiError;

/** {@code /cluster/notifications}: targets and matchers (proxmox-rs, proxmox-notify/src/api). */
final class NotificationApi {
  private static final String PATH = "/cluster/notifications";
  private static final String MATCHER = "matcher";

  private final String type;
  private final String list;

  private NotificationApi(String type) {
    this.type = type;
    this.list = PATH + (type.equals(MATCHER) ? "/matchers" : "/endpoints/" + type);
  }

  static void register(Router router) {
    for (String type : List.of("gotify", "sendmail", "smtp", "webhook", MATCHER)) {
      var api = new NotificationApi(type);
      router.get(
          api.list,
          c -> all(c).values().stream().filter(api::isOwn).map(NotificationApi::shown).toList());
      router.post(api.list, api::create);
      router.get(api.list + "/{name}", c -> shown(api.find(c)).put("digest", digest(c)));
      router.put(api.list + "/{name}", api::change);
      router.delete(api.list + "/{name}", api::delete);
    }
    router.get(PATH + "/targets", NotificationApi::targets);
  }

  private static Map<String, Doc> builtIn() {
    return Map.of(
        "mail-to-root",
            Doc.of("name", "mail-to-root")
                .put("type", "sendmail")
                .put("comment", "Send mails to root@pam's email address")
                .put("mailto-user", List.of("root@pam")),
        "default-matcher",
            Doc.of("name", "default-matcher")
                .put("type", MATCHER)
                .put("comment", "Route all notifications to mail-to-root")
                .put("mode", "all")
                .put("target", List.of("mail-to-root")));
  }

  /** Targets and matchers are sections of one file. They are kept with their secrets. */
  private static Map<String, Doc> all(Call call) {
    var all = new TreeMap<>(builtIn());
    all.putAll(call.cluster().settings().rows(PATH));
    return all;
  }

  private static String digest(Call call) {
    return Digests.sha256(all(call).toString());
  }

  private static Doc shown(Doc section) {
    Doc original = builtIn().get(String.valueOf(section.text("name")));
    var shown = new Doc().putAll(section).remove("type").remove("password").remove("token");
    if (section.has("secret")) {
      shown.put(
          "secret",
          NotificationValues.items(section.get("secret")).stream()
              .map(one -> "name=" + NotificationValues.part(one, "name"))
              .toList());
    }
    return shown.put(
        "origin",
        original == null
            ? "user-created"
            : original.entries().equals(section.entries()) ? "builtin" : "modified-builtin");
  }

  private static List<Doc> targets(Call call) {
    return all(call).values().stream()
        .filter(one -> !MATCHER.equals(one.text("type")))
        .map(one ->
            Doc.of("name", one.get("name"))
                .put("type", one.get("type"))
                .put("origin", shown(one).get("origin"))
                .putIfPresent("comment", one.get("comment"))
                .putIfPresent("disable", one.get("disable")))
        .toList();
  }

  private boolean isOwn(Doc section) {
    return type.equals(section.text("type"));
  }

  private Doc find(Call call) {
    Doc section = all(call).get(call.need("name"));
    if (section == null || !isOwn(section)) {
      throw ApiError.of(
          404,
          (type.equals(MATCHER) ? MATCHER : "endpoint") + " '" + call.need("name") + "' not found");
    }
    return section;
  }

  private @Nullable Void create(Call call) {
    if (all(call).containsKey(call.need("name"))) {
      throw ApiError.of(
          400,
          "Cannot create '" + call.need("name") + "', an entity with the same name already exists");
    }
    return store(call, given(call).put("type", type));
  }

  private @Nullable Void change(Call call) {
    if (call.has("digest") && !digest(call).equals(call.get("digest"))) {
      throw ApiError.of(
          400, "detected modified configuration - file changed by other user? Try again.");
    }
    var section = new Doc().putAll(find(call));
    Doc given = given(call);
    NotificationValues.update(given, section);
    for (String name : NotificationValues.items(call.values().get("delete"))) {
      if (!creation().knows(name)
          || name.matches("name|server|token|url|method")
          || (type.equals("smtp") && name.matches("from-address|mode"))) {
        throw ApiError.die("error: unknown variant `" + name + "`");
      }
      section.remove(name);
    }
    return store(call, section.putAll(given));
  }

  private Method creation() {
    return Objects.requireNonNull(ApiTable.get().method("POST", list));
  }

  private Doc given(Call call) {
    var given = new Doc();
    call.values()
        .forEach((name, value) -> {
          if (creation().knows(name)) {
            given.put(name, creation().typed(name, value));
          }
        });
    return given;
  }

  private static @Nullable Void store(Call call, Doc section) {
    call.cluster().checkQuorum();
    NotificationValues.check(section);
    for (String name : NotificationValues.items(section.get("target"))) {
      Doc target = all(call).get(name);
      if (target == null || MATCHER.equals(target.text("type"))) {
        throw ApiError.of(404, "endpoint '" + name + "' does not exist");
      }
    }
    call.cluster().settings().table(PATH).put(call.need("name"), section);
    call.cluster().changed();
    return null;
  }

  /** Deleting a built-in section resets it, so it may be in use. */
  private @Nullable Void delete(Call call) {
    call.cluster().checkQuorum();
    String name = String.valueOf(find(call).text("name"));
    List<String> users =
        all(call).entrySet().stream()
            .filter(one -> NotificationValues.items(one.getValue().get("target")).contains(name))
            .map(Map.Entry::getKey)
            .toList();
    if (!users.isEmpty() && !builtIn().containsKey(name)) {
      throw ApiError.of(
          400, "cannot delete '" + name + "', referenced by: " + String.join(", ", users));
    }
    call.cluster().settings().table(PATH).remove(name);
    call.cluster().changed();
    return null;
  }
}
