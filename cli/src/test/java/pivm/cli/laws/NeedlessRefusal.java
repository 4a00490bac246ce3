package pivm.cli.laws;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import pivm.engine.ExitCode;

/** A refusal is a fault too, if Proxmox would do it and nothing gets worse. */
final class NeedlessRefusal {
  /** These rails foretell a failure. The others enforce a policy, which Proxmox doesn't know. */
  private static final String FORECASTS = "plan|lock|move|existence|replication";

  private NeedlessRefusal() {}

  /** Types the commands of a blocked plan as root, so the walk can't go on afterwards. */
  static List<Breach> judge(Scene scene, Run refused) {
    ShownPlan plan = refused.plan();
    List<String> commands =
        plan.list("steps").stream().map(step -> step.text("command", "")).toList();
    if (plan.blocks().isEmpty()
        || !plan.blocks().stream()
            .allMatch(one -> one.text("rail", "").matches(FORECASTS) && one.text("step") != null)
        || !commands.stream().allMatch(Script::isCommand)
        || scene.seesLess()) {
      return List.of();
    }
    Dump before = scene.dump();
    long failing = failingReplications(scene);
    scene.note("## the refused steps, by hand");
    if (!commands.stream().allMatch(command -> scene.type(command).isEmpty())) {
      return List.of();
    }
    scene.testbed.pass(Duration.ofMinutes(10));
    var forced = new Run(refused.command(), plan, "", ExitCode.DONE, false, before, scene.dump());
    return forced.changedAnything()
            && Finished.leftOff(forced).isEmpty()
            && Dangling.judge(forced, Map.of()).isEmpty()
            && forced.before().tasksUntil(forced.after()).values().stream().allMatch("OK"::equals)
            && restart(scene, forced)
            && disksStayMoved(commands, scene.dump())
            && keepsReplicating(scene, failing)
        ? List.of(
            Law.FINISHED.broken("a needless refusal: " + plan.blocks().getFirst().text("message")))
        : List.of();
  }

  /** Returns false if a guest that the steps have changed only runs until its next stop. */
  private static boolean restart(Scene scene, Run forced) {
    return forced.after().processes().keySet().stream()
        .filter(vmid -> !forced.plan().steps(vmid).isEmpty())
        .allMatch(vmid -> {
          String tool = forced.after().guest(vmid, "type").equals("lxc") ? "pct" : "qm";
          return (scene.type(tool + " stop " + vmid) + scene.type(tool + " start " + vmid))
              .isEmpty();
        });
  }

  /** A pending value can bring the old volume back, without what was written since the move. */
  private static boolean disksStayMoved(List<String> commands, Dump after) {
    return commands.stream()
        .flatMap(command ->
            Words.all("^(?:qm disk move|pct move-volume) (\\d+ \\w+ \\w\\S*)", command).stream())
        .map(Words::split)
        .allMatch(move -> after.guest(move.get(0), move.get(1)).contains(move.get(2) + ":"));
  }

  private static boolean keepsReplicating(Scene scene, long failingBefore) {
    scene.testbed.pass(Duration.ofHours(1));
    return failingReplications(scene) <= failingBefore;
  }

  private static long failingReplications(Scene scene) {
    return scene.testbed.get("/nodes").objects().stream()
        .flatMap(node ->
            scene.testbed.get("/nodes/" + node.text("node") + "/replication").objects().stream())
        .filter(job -> job.text("error") != null)
        .count();
  }
}
