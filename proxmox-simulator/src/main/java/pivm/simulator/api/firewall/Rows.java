package pivm.simulator.api.firewall;

import java.util.List;
import java.util.Locale;
import pivm.simulator.api.call.Call;
import pivm.simulator.config.Digests;
import pivm.simulator.json.Doc;
import pivm.simulator.state.ApiError;

/** Values and digests of options, rules, aliases and entries. */
final class Rows {
  private Rows() {}

  /** Returns a member, or an empty text. Like Proxmox, it takes "0" for no value. */
  static String text(Doc row, String name) {
    var text = row.text(name);
    return text == null || text.equals("0") ? "" : text;
  }

  static String lower(String text) {
    return text.toLowerCase(Locale.ROOT);
  }

  static Doc commented(Doc row, String comment) {
    return comment.isEmpty() || comment.equals("0") ? row : row.put("comment", comment);
  }

  /** Adds the list's digest to each of its rows. */
  static List<Doc> withDigest(List<Doc> rows) {
    String digest = digest(rows);
    return rows.stream().map(row -> new Doc().putAll(row).put("digest", digest)).toList();
  }

  static void checkDigest(Call call, List<Doc> rows) {
    String given = call.get("digest", "");
    if (!given.isEmpty() && !given.equals(digest(rows))) {
      throw ApiError.die(
          "detected modified configuration - file changed by other user? Try again.");
    }
  }

  private static String digest(List<Doc> rows) {
    var text = new StringBuilder();
    for (var row : rows) {
      row.names().stream()
          .filter(name -> !name.equals("errors"))
          .sorted()
          .forEach(name -> text.append(name + ":" + row.text(name) + "\n"));
    }
    return Digests.sha1(text.toString());
  }
}
