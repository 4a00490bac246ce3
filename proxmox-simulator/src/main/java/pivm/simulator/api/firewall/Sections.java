package pivm.simulator.api.firewall;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import pivm.simulator.api.call.Call;
import pivm.simulator.json.Doc;
import pivm.simulator.state.ApiError;

/** The IP sets or the security groups of a file: lists with a name and a comment. */
final class Sections {
  record Section(String comment, List<Doc> rows) {}

  final Map<String, Section> byName = new TreeMap<>();
  private final String key;
  private final String noun;

  Sections(String key, String noun) {
    this.key = key;
    this.noun = noun;
  }

  /** Starts an empty section, in place of any that has this name. */
  List<Doc> start(String name, String comment) {
    var section = new Section(comment, new ArrayList<>());
    byName.put(name, section);
    return section.rows();
  }

  List<Doc> list() {
    return byName.entrySet().stream()
        .map(one -> Rows.commented(Doc.of(key, one.getKey()), one.getValue().comment()))
        .toList();
  }

  /** Returns the rows of the section that a call names. */
  List<Doc> rows(Call call) {
    var section = byName.get(call.need(key));
    if (section == null) {
      throw ApiError.die(
          "no such "
              + (key.equals("group") ? Rows.lower(noun) : noun)
              + " '"
              + call.need(key)
              + "'");
    }
    return section.rows();
  }

  void createOrRename(Call call) {
    String name = call.need(key);
    if (call.has("rename")) {
      rename(call, call.need("rename"), name);
    } else if (byName.containsKey(name)) {
      throw ApiError.parameter(key, noun + " '" + name + "' already exists");
    } else {
      start(name, call.get("comment", ""));
    }
  }

  private void rename(Call call, String from, String to) {
    Rows.checkDigest(call, list());
    var old = byName.remove(from);
    if (old == null) {
      throw ApiError.parameter(key, noun + " '" + from + "' does not exist");
    }
    if (byName.containsKey(to)) {
      throw ApiError.parameter(key, noun + " '" + to + "' does already exist");
    }
    start(to, call.get("comment", old.comment())).addAll(old.rows());
  }

  void delete(Call call) {
    if (!rows(call).isEmpty() && !call.flag("force")) {
      throw ApiError.die(noun + " '" + call.need(key) + "' is not empty");
    }
    byName.remove(call.need(key));
  }
}
