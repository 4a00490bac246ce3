package pivm.engine.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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

  /** Returns the script. Blocked steps are left out. */
  public static String of(PlanReport report) {
    SequencedMap<String, SequencedMap<List<String>, List<CommandGroup>>> nodes =
        new LinkedHashMap<>();
    for (CommandGroup group : works(report.steps())) {
      nodes
          .computeIfAbsent(group.node(), _ -> new LinkedHashMap<>())
          .computeIfAbsent(shape(group), _ -> new ArrayList<>())
          .add(group);
    }
    var text = new StringBuilder();
    nodes.forEach((node, shapes) -> {
      text.append("# on ").append(node).append('\n');
      shapes.forEach((shape, works) -> write(text, shape, works));
    });
    return text.toString();
  }

  private static List<CommandGroup> works(List<StepLine> steps) {
    SequencedMap<String, CommandGroup> works = new LinkedHashMap<>();
    for (StepLine line : steps) {
      if (line.state() != StepState.BLOCKED) {
        String node = line.step().node();
        int vmid = line.step().vmid();
        works
            .computeIfAbsent(
                node + " " + vmid, _ -> new CommandGroup(node, vmid, new ArrayList<>()))
            .commands()
            .addAll(line.command().lines().toList());
      }
    }
    return List.copyOf(works.values());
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

  private NodeScript() {}
}
