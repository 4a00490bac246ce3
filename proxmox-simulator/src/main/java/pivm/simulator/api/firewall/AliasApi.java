package pivm.simulator.api.firewall;

import java.util.List;
import pivm.simulator.api.call.Router;
import pivm.simulator.json.Doc;
import pivm.simulator.state.ApiError;

/** Aliases, which keep the case of their names but are found without it. */
final class AliasApi {
  private AliasApi() {}

  static void register(Router router, Level level) {
    String all = level.path + "/aliases";
    String one = all + "/{name}";
    router.get(all, OpenFile.reading(level, file -> Rows.withDigest(list(file))));
    router.get(one, OpenFile.reading(level, AliasApi::need));
    router.post(
        all,
        OpenFile.writing(
            level, file -> add(file, file.call.need("name"), file.call.get("comment", ""))));
    router.put(one, OpenFile.writing(level, AliasApi::replace));
    router.delete(one, OpenFile.writing(level, AliasApi::delete));
  }

  private static List<Doc> list(OpenFile file) {
    return List.copyOf(file.content.aliases.values());
  }

  private static String key(OpenFile file) {
    return Rows.lower(file.call.need("name"));
  }

  private static Doc need(OpenFile file) {
    var alias = file.content.aliases.get(key(file));
    if (alias == null) {
      throw ApiError.parameter("name", "no such alias");
    }
    return alias;
  }

  private static void add(OpenFile file, String name, String comment) {
    var alias = Rows.commented(Doc.of("name", name).put("cidr", file.call.need("cidr")), comment);
    if (file.content.aliases.putIfAbsent(Rows.lower(name), alias) != null) {
      throw ApiError.parameter("name", "alias '" + name + "' already exists");
    }
  }

  private static void replace(OpenFile file) {
    Rows.checkDigest(file.call, list(file));
    String comment = file.call.get("comment", Rows.text(need(file), "comment"));
    file.content.aliases.remove(key(file));
    String name = file.call.need("name");
    String renamed = file.call.get("rename", name);
    add(file, renamed.equalsIgnoreCase(name) ? name : renamed, comment);
  }

  private static void delete(OpenFile file) {
    Rows.checkDigest(file.call, list(file));
    file.content.aliases.remove(key(file));
  }
}
