package pivm.assistant;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.cluster.NodeQuery;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.observe.trouble.NodeLog;
import pivm.engine.orders.assistant.UserRights;

/** Reads a node's log for {@code read_untrusted}, whose id is {@code NODE FILTER=VALUE…}. */
record NodeLogText(ToolContext context, UserRights user) {
  private static final int MOST_LINES = 200;
  private static final String NEXT_FILTER = "[\\s,]+(?=[a-z_]+=)";
  private static final List<String> FILTERS = List.of("unit", "find", "since", "until", "boot");
  private static final String USAGE =
      "After the node, id takes unit=SERVICE (or kernel), find=WORD|WORD, since= and until= (2h,"
          + " 2026-12-17 03:15), and boot=previous.";

  UntrustedTool.Found read(String id) throws InterruptedException {
    String node = id.strip().split(NEXT_FILTER, 2)[0];
    if (node.matches("|.*[\\s=].*")) {
      throw new PivmException(ExitCode.WRONG_USAGE, "id begins with a node. " + USAGE);
    }
    Map<String, String> filters = filters(id.strip().substring(node.length()), FILTERS, USAGE);
    if (!filters.getOrDefault("boot", "previous").matches("previous|-1")) {
      throw new PivmException(ExitCode.WRONG_USAGE, USAGE);
    }
    var filter =
        new NodeLog.Query(
            node,
            filters.getOrDefault("unit", ""),
            filters.getOrDefault("find", ""),
            filters.getOrDefault("since", ""),
            filters.getOrDefault("until", ""),
            filters.containsKey("boot"),
            MOST_LINES);
    NodeLog.Excerpt log =
        context
            .manager()
            .ask(
                new NodeQuery.Log(context.seen(), filter, user.user()),
                new Visibility(user.rights()));
    List<String> notes = new ArrayList<>(log.notes());
    notes.add("The newest line comes first.");
    if (filters.isEmpty()) {
      notes.add(USAGE);
    } else if (filters.keySet().equals(Set.of("boot"))) {
      notes.add("For the cause, add find=reboot|power|watchdog|panic|out of memory|error");
    }
    return new UntrustedTool.Found(String.join("\n", folded(log.lines().reversed())), notes);
  }

  /** Reads the {@code FILTER=VALUE} pairs in the rest of an id. */
  static Map<String, String> filters(String rest, List<String> known, String usage) {
    Map<String, String> filters = new HashMap<>();
    for (String word : rest.split(NEXT_FILTER, -1)) {
      String[] sides = word.split("=", 2);
      if (!word.isEmpty()
          && (sides.length < 2
              || !known.contains(sides[0])
              || filters.put(sides[0], sides[1].strip().replaceAll("^([\"'])(.*)\\1$", "$2"))
                  != null)) {
        throw new PivmException(ExitCode.WRONG_USAGE, usage);
      }
    }
    return filters;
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
    return line.replaceFirst("^(\\w{3} +\\d+ [\\d:]{8}|\\d{4}-\\S+) ", "");
  }
}
