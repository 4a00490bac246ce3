package pivm.cli.laws;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The script of {@code --commands}, with its loops written out. */
record Script(List<String> lines) {
  private static final String ON = "# on ";
  private static final String COMMAND =
      "(qm|pct|pvesh|pvesm|vzdump) (?!exec|guest)([^$&|<#']|'[^']*')*|rm -f /etc/pve/firewall/\\d+\\.fw";
  private static final String UNLESS = " >/dev/null 2>&1 || ";
  private static final String OR_PENDING = " \\|\\| qm pending .*";
  private static final String OR_START = " \\|\\| \\{ (\\w+ start \\d+); false; }";
  private static final String FALLBACK = OR_PENDING + "|" + OR_START;
  private static final Duration WAIT = Duration.ofMinutes(10);

  /** Returns null if the text has none, or one that needs more of a shell than the nodes have. */
  static @Nullable Script in(String text) {
    int begin = text.indexOf("\n" + ON);
    List<String> lines = new ArrayList<>();
    List<String> vmids = List.of();
    List<String> body = new ArrayList<>();
    for (String line : begin < 0 ? List.<String>of() : text.substring(begin + 1).lines().toList()) {
      if (line.isEmpty() || line.startsWith("Plan ")) {
        break;
      } else if (line.startsWith("for id in ")) {
        vmids = Words.all("(\\d+)", line);
      } else if (line.equals("done")) {
        vmids.forEach(vmid -> body.forEach(one -> lines.add(one.replace("$id", vmid))));
        body.clear();
      } else {
        (line.startsWith(" ") ? body : lines).add(line.strip());
      }
    }
    return lines.stream().anyMatch(line -> line.matches(COMMAND))
            && lines.stream()
                .map(line -> line.replaceFirst(FALLBACK, ""))
                .flatMap(line -> Stream.of(line.split(Pattern.quote(UNLESS), 2)))
                .allMatch(line -> line.matches("#.*|[()]|set -e.*|until .*|" + COMMAND))
        ? new Script(lines)
        : null;
  }

  /** Pastes each block into its node's shell. Returns the first error; empty if there is none. */
  String paste(Scene scene) {
    boolean stops = lines.stream().anyMatch(line -> line.startsWith("set -e"));
    String node = "";
    String failure = "";
    for (String line : lines) {
      if (line.startsWith(ON) || line.startsWith("until ")) {
        // A node may have to come back first, or HA may have to stop a guest.
        scene.testbed.pass(WAIT);
        node = line.startsWith(ON) ? line.substring(ON.length()).strip() : node;
      } else if (line.replace(UNLESS, " ").replaceFirst(FALLBACK, "").matches(COMMAND)
          && (failure.isEmpty() || !stops)) {
        String error = run(scene, node.isEmpty() ? scene.fill("{first-node}") : node, line);
        failure = failure.isEmpty() && !error.isEmpty() ? line + ": " + error : failure;
      }
    }
    scene.testbed.pass(WAIT);
    return failure;
  }

  private static String run(Scene scene, String node, String line) {
    String command = line.replaceFirst(FALLBACK, "");
    String[] either = command.split(Pattern.quote(UNLESS), 2);
    String error = scene.asRoot(node, Words.split(either[0]));
    if (!error.isEmpty()) {
      Words.all(OR_START, line).forEach(start -> scene.asRoot(node, Words.split(start)));
    }
    if (!command.equals(line) && error.contains("hotplug problem")) {
      return "";
    }
    return error.isEmpty() || either.length == 1
        ? error
        : scene.asRoot(node, Words.split(either[1]));
  }

  static boolean isCommand(String line) {
    return !line.contains("\n") && line.matches(COMMAND);
  }
}
