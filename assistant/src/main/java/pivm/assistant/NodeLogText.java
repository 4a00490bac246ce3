package pivm.assistant;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.observe.trouble.NodeLog;
import pivm.engine.orders.assistant.UserRights;

/** Reads a node's log for {@code read_untrusted}, whose id is {@code NODE FILTER=VALUE…}. */
record NodeLogText(ToolContext context, UserRights user) {
  private static final int MOST_LINES = 200;
  private static final List<String> FILTERS = List.of("unit", "find", "since", "until", "boot");
  private static final String USAGE =
      "After the node, id takes unit=SERVICE (or kernel), find=WORD|WORD, since= and until= (2h,"
          + " 2026-12-17 03:15), and boot=previous.";

  UntrustedTool.Found read(String id) {
    String[] words = id.strip().split("[\\s,]+(?=[a-z_]+=)", -1);
    if (words[0].matches("|.*[\\s=].*")) {
      throw new PivmException(ExitCode.WRONG_USAGE, "id begins with a node. " + USAGE);
    }
    Map<String, String> filters = new HashMap<>();
    for (String word : List.of(words).subList(1, words.length)) {
      String[] sides = word.split("=", 2);
      String value = sides[1].strip().replaceAll("^([\"'])(.*)\\1$", "$2");
      if (!FILTERS.contains(sides[0])
          || filters.put(sides[0], value) != null
          || (sides[0].equals("boot") && !value.matches("previous|-1"))) {
        throw new PivmException(ExitCode.WRONG_USAGE, USAGE);
      }
    }
    String node =
        context.seen().nodes().keySet().stream()
            .filter(words[0]::equalsIgnoreCase)
            .findFirst()
            .orElse(words[0]);
    if (context.seen().node(node) != null) {
      NodeLog.requireRights(user.user(), user.rights(), node);
    }
    ClusterConnection connection = context.manager().connection();
    NodeLog.Excerpt log =
        new NodeLog(connection.proxmox(), context.seen(), connection.user())
            .read(
                new NodeLog.Query(
                    node,
                    filters.getOrDefault("unit", ""),
                    filters.getOrDefault("find", ""),
                    filters.getOrDefault("since", ""),
                    filters.getOrDefault("until", ""),
                    filters.containsKey("boot"),
                    MOST_LINES));
    List<String> notes = new ArrayList<>(log.notes());
    notes.add("The newest line comes first.");
    if (filters.isEmpty()) {
      notes.add(USAGE);
    } else if (filters.keySet().equals(Set.of("boot"))) {
      notes.add("For the cause, add find=reboot|power|watchdog|panic|out of memory|error");
    }
    return new UntrustedTool.Found(String.join("\n", folded(log.lines().reversed())), notes);
  }

  /** Keeps the first and last of the lines in a row that only differ in their times. */
  static List<String> folded(List<String> lines) {
    List<String> kept = new ArrayList<>();
    int from = 0;
    while (from < lines.size()) {
      int to = from + 1;
      while (to < lines.size() && message(lines.get(to)).equals(message(lines.get(from)))) {
        to++;
      }
      List<String> same = lines.subList(from, to);
      kept.addAll(
          same.size() <= 3
              ? same
              : List.of(
                  same.getFirst(),
                  "(the same " + (same.size() - 2) + " more times)",
                  same.getLast()));
      from = to;
    }
    return kept;
  }

  private static String message(String line) {
    return line.replaceFirst("^\\w{3} +\\d+ [\\d:]{8} ", "");
  }
}
