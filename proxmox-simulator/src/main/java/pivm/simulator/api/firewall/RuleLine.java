package pivm.simulator.api.firewall;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.simulator.json.Doc;
import pivm.simulator.state.ApiError;

/** A rule as a line of a file, without its comment. */
final class RuleLine {
  static final List<String> OPTIONS =
      List.of("iface", "source", "dest", "proto", "dport", "sport", "log", "icmp-type");
  private static final Map<String, String> SHORT = Map.of("iface", "i", "proto", "p");
  private static final Map<String, String> LONG = Map.of("-i", "iface", "-p", "proto");
  private static final Pattern START = Pattern.compile("(\\|?+)(\\S+)\\s+(\\S+)\\s*");
  private static final Pattern MACRO = Pattern.compile("(\\S+)\\((ACCEPT|DROP|REJECT)\\)");
  private static final Pattern OPTION =
      Pattern.compile("(-[ip]|--?(source|dest|proto|[ds]port|log|icmp-type)) (\\S+)\\s*");

  private RuleLine() {}

  /** Returns the rule, or null if the line isn't one. */
  static @Nullable Doc read(String line) {
    var start = START.matcher(line);
    if (!start.lookingAt()) {
      return null;
    }
    String type = Rows.lower(start.group(2));
    var rule =
        Doc.of("type", type)
            .put("action", start.group(3))
            .put("enable", start.group(1).isEmpty() ? 1L : 0L);
    var macro = MACRO.matcher(start.group(3));
    if (macro.matches() && Level.GROUP.allows(type)) {
      rule.put("macro", macro.group(1)).put("action", macro.group(2));
    }
    var option = OPTION.matcher(line);
    for (int at = start.end(); at < line.length(); at = option.end()) {
      if (!option.region(at, line.length()).lookingAt()
          || (type.equals("group") && !option.group(1).equals("-i"))) {
        return null;
      }
      rule.put(LONG.getOrDefault(option.group(1), option.group(2)), option.group(3));
    }
    return rule.has("log") && !Rows.text(rule, "log").matches(Level.LOG) ? null : rule;
  }

  static String write(Doc rule) {
    String type = Rows.text(rule, "type");
    if (!Level.CLUSTER.allows(type)) {
      throw ApiError.die("unknown rule type '" + type + "'");
    }
    String macro = Rows.text(rule, "macro");
    String action = Rows.text(rule, "action");
    var line = new StringBuilder("0".equals(rule.text("enable")) ? "|" : "");
    line.append(
        type.toUpperCase(Locale.ROOT)
            + " "
            + (macro.isEmpty() ? action : macro + "(" + action + ")"));
    for (String name : type.equals("group") ? List.of("iface") : OPTIONS) {
      if (!Rows.text(rule, name).isEmpty()) {
        line.append(" -" + SHORT.getOrDefault(name, name) + " " + rule.text(name));
      }
    }
    return line.toString();
  }
}
