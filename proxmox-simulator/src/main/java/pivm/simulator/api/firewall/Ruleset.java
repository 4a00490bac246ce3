package pivm.simulator.api.firewall;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import pivm.simulator.json.Doc;

/** The content of one firewall file. */
final class Ruleset {
  final Doc options = new Doc();

  /** By name in lower case. */
  final Map<String, Doc> aliases = new TreeMap<>();

  final Sections sets = new Sections("name", "IPSet");
  final List<Doc> rules = new ArrayList<>();
  final Sections groups = new Sections("group", "Security group");

  /** Returns the file's text. As in Proxmox, line breaks in comments aren't escaped. */
  String text() {
    var out = new StringBuilder();
    out.append(
        unlessEmpty(
            "[OPTIONS]",
            options.names().stream().map(name -> name + ": " + options.text(name)).toList()));
    out.append(
        unlessEmpty(
            "[ALIASES]",
            lines(
                List.copyOf(aliases.values()),
                alias -> Rows.text(alias, "name") + " " + Rows.text(alias, "cidr"))));
    sets.byName.forEach((name, set) ->
        out.append(section("[IPSET " + name + "]" + comment(set.comment()), entries(set.rows()))));
    out.append(unlessEmpty("[RULES]", lines(rules, RuleLine::write)));
    groups.byName.forEach((name, group) ->
        out.append(
            section(
                "[group " + name + "]" + comment(group.comment()),
                lines(
                    group.rows(),
                    rule -> RuleLine.write(new Doc().putAll(rule).remove("iface"))))));
    return out.toString();
  }

  private static List<String> entries(List<Doc> entries) {
    Map<String, Doc> sorted = new TreeMap<>();
    entries.forEach(entry -> sorted.putIfAbsent(Rows.text(entry, "cidr"), entry));
    return lines(
        List.copyOf(sorted.values()),
        entry -> (entry.has("nomatch") ? "!" : "") + entry.text("cidr"));
  }

  private static List<String> lines(List<Doc> rows, Function<Doc, String> line) {
    return rows.stream().map(row -> line.apply(row) + comment(Rows.text(row, "comment"))).toList();
  }

  private static String comment(String text) {
    return text.isBlank() ? "" : " # " + text;
  }

  private static String unlessEmpty(String header, List<String> lines) {
    return lines.isEmpty() ? "" : section(header, lines);
  }

  private static String section(String header, List<String> lines) {
    return header + "\n\n" + String.join("\n", lines) + (lines.isEmpty() ? "\n" : "\n\n");
  }
}
