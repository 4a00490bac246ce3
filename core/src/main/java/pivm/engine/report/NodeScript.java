package pivm.engine.report;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.report.plan.PlanReport;
import pivm.engine.report.plan.PlanReport.StepLine;
import pivm.engine.report.plan.PlanReport.StepState;

/**
 * Converts a plan into shell commands to run on the nodes. Guests with the same commands are
 * handled in one loop, which runs exactly the same commands as the individual steps would.
 */
public final class NodeScript {
  private static final String ID = "$id";
  private static final Pattern QUOTED = Pattern.compile("'[^']*'");

  /** The commands for one guest on one node. */
  private record CommandGroup(String node, int vmid, List<String> commands) {}

  /** A subshell ends at the first failure, without closing the shell that it is pasted into. */
  private static final String BEGIN = "(\nset -euo pipefail\n";

  private static final String LEFT_TO_PIVM = "Let PIVM apply it. It also has to:";

  private static final String END = ")\n";

  private final Map<String, StepLine> steps = new LinkedHashMap<>();

  /** The other steps add no commands, but others may wait for them. */
  private final Set<String> scripted;

  private final ScriptCommands commands;

  /** The groups in a round only depend on those of earlier rounds. */
  private final List<SequencedMap<String, CommandGroup>> rounds = new ArrayList<>();

  /** What the plan does and no command can. */
  private final Set<String> gaps = new LinkedHashSet<>();

  /** The nodes that reboot at the end of a round. */
  private final Map<Integer, Set<String>> reboots = new HashMap<>();

  private final Map<String, Integer> roundOfStep = new HashMap<>();
  private final Map<String, Integer> roundOfGroup = new HashMap<>();

  /**
   * Returns the script, in an order that the plan allows. Blocked steps are left out. If commands
   * can't do all of the rest, the script only has comments: half of a job may be worse than none.
   */
  public static String of(PlanReport report) {
    var script = new NodeScript(report);
    return script.gaps.isEmpty() ? script.text() : script.incomplete();
  }

  /**
   * The commands of some steps, for a page that lists them.
   *
   * @param commands one entry for each step that has any
   * @param warning null if the commands do all that their steps do
   */
  public record Listing(List<String> commands, @Nullable String warning) {}

  /** Returns the commands of the chosen steps in the plan's order, including blocked ones. */
  public static Listing listing(PlanReport report, Predicate<StepLine> which) {
    var commands = new ScriptCommands(report.steps());
    List<StepLine> lines = report.scripted().stream().filter(which).toList();
    List<String> gaps =
        lines.stream().flatMap(line -> Stream.ofNullable(commands.gap(line))).distinct().toList();
    return new Listing(
        lines.stream()
            .map(line -> String.join("\n", commands.of(line)))
            .filter(text -> !text.isEmpty())
            .toList(),
        gaps.isEmpty()
            ? null
            : "These commands are only a part of the plan. "
                + LEFT_TO_PIVM
                + " "
                + String.join("; ", gaps)
                + ".");
  }

  private NodeScript(PlanReport report) {
    scripted = report.scripted().stream().map(StepLine::id).collect(Collectors.toSet());
    var stages = new TreeMap<Integer, List<StepLine>>();
    for (StepLine line : report.steps()) {
      if (line.state() != StepState.BLOCKED) {
        steps.put(line.id(), line);
        stages.computeIfAbsent(line.step().stage(), _ -> new ArrayList<>()).add(line);
      }
    }
    commands = new ScriptCommands(steps.values());
    for (List<StepLine> stage : stages.values()) {
      int first = rounds.size();
      stage.forEach(line -> place(line, first));
    }
  }

  /** Adds a step after those that it waits for, and returns its round. */
  private int place(StepLine line, int first) {
    Integer known = roundOfStep.putIfAbsent(line.id(), first);
    if (known != null) {
      return known;
    }
    int round = first;
    for (String id : line.after()) {
      StepLine earlier = steps.get(id);
      if (earlier != null) {
        boolean together = group(earlier).equals(group(line)) && !ScriptCommands.reboots(earlier);
        round = Math.max(round, place(earlier, first) + (together ? 0 : 1));
      }
    }
    round = roundOfGroup.merge(group(line), round, Math::max);
    roundOfStep.put(line.id(), round);
    if (round == rounds.size()) {
      rounds.add(new LinkedHashMap<>());
    }
    rounds
        .get(round)
        .computeIfAbsent(
            group(line),
            _ -> new CommandGroup(commands.node(line), line.step().vmid(), new ArrayList<>()))
        .commands()
        .addAll(commands(line));
    if (ScriptCommands.reboots(line)) {
      reboots.computeIfAbsent(round, _ -> new HashSet<>()).add(line.step().node());
    }
    Optional.ofNullable(commands.gap(line)).ifPresent(gaps::add);
    return round;
  }

  private List<String> commands(StepLine line) {
    return scripted.contains(line.id())
        ? commands.of(line).stream().map(NodeScript::strict).toList()
        : List.of();
  }

  private String group(StepLine line) {
    return commands.node(line) + " " + line.step().vmid();
  }

  /** {@code set -e} ignores a failure on the left of {@code &&}. */
  private static String strict(String command) {
    return command.matches("[^'\"#]* && [^'\"#]*") ? command + " || exit" : command;
  }

  private String incomplete() {
    return Stream.of(
            Stream.of(
                "These commands are commented out, because they are only a part of the plan.",
                LEFT_TO_PIVM),
            gaps.stream().map(gap -> "- " + gap),
            text().lines())
        .flatMap(lines -> lines)
        .map(line -> "# " + line + "\n")
        .collect(Collectors.joining());
  }

  private String text() {
    var text = new StringBuilder();
    List<String> nodes = new ArrayList<>();
    boolean rebooted = false;
    boolean waits = false;
    for (int round = 0; round < rounds.size(); round++) {
      for (var block : byNodeAndShape(rounds.get(round).values()).entrySet()) {
        String node = block.getKey();
        if (rebooted || nodes.isEmpty() || !nodes.getLast().equals(node)) {
          text.append(nodes.isEmpty() ? "" : END).append("# on " + node + "\n").append(BEGIN);
          nodes.add(node);
        }
        block.getValue().forEach((shape, groups) -> write(text, shape, groups));
        waits |= rebooted;
        rebooted = reboots.getOrDefault(round, Set.of()).contains(node);
      }
    }
    text.append(nodes.isEmpty() ? "" : END);
    return nodes.size() > 1 && rounds.size() > 1
        ? "# Run each block on its node, and only if those above it have succeeded.\n"
            + (waits
                ? "# After a block that reboots its node, wait until that node is online again.\n"
                : "")
            + BEGIN
            + text
            + END
        : text.toString();
  }

  private static Map<String, Map<List<String>, List<CommandGroup>>> byNodeAndShape(
      Collection<CommandGroup> groups) {
    return groups.stream()
        .filter(group -> !group.commands().isEmpty())
        .collect(
            Collectors.groupingBy(
                CommandGroup::node,
                LinkedHashMap::new,
                Collectors.groupingBy(NodeScript::shape, LinkedHashMap::new, Collectors.toList())));
  }

  /** Returns the commands, with a shell variable in place of the VMID. */
  private static List<String> shape(CommandGroup group) {
    Pattern number = Pattern.compile("(?<![\\w.:$-])" + group.vmid() + "(?![\\w.:-])");
    List<String> shape = new ArrayList<>();
    for (String command : group.commands()) {
      Matcher quoted = QUOTED.matcher(command);
      boolean hidden = quoted.results().anyMatch(part -> number.matcher(part.group()).find());
      if (group.vmid() == 0 || hidden || command.contains(ID)) {
        return group.commands();
      }
      shape.add(number.matcher(command).replaceAll(Matcher.quoteReplacement(ID)));
    }
    return shape;
  }

  private static void write(StringBuilder text, List<String> shape, List<CommandGroup> works) {
    if (works.size() == 1) {
      works.getFirst().commands().forEach(command -> text.append(command).append('\n'));
      return;
    }
    List<String> ids = works.stream().map(work -> Integer.toString(work.vmid())).toList();
    text.append("for id in ").append(String.join(" ", ids)).append("; do\n");
    shape.forEach(command -> text.append("  ").append(command).append('\n'));
    text.append("done\n");
  }
}
