package pivm.cli.laws;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import pivm.engine.ExitCode;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** Takes a step from {@code manual-changes.txt}. */
record ManualStep(Walk.Step step, Scene scene, Referee referee, Tally tally) {
  /** Half of the changes are left for the next requests to meet. */
  static final List<Manner> MANNERS =
      List.of(
          Manner.PLAIN,
          Manner.PLAIN,
          Manner.PLAIN,
          Manner.COMPARED,
          Manner.UNDONE,
          Manner.UNDO_KILLED);

  void take() {
    List<String> all = step.request().linesFor(step.target());
    List<String> lines = all.stream().takeWhile(line -> !line.equals("finally")).toList();
    int then = lines.indexOf("then");
    scene.number++;
    if (then > 0) {
      if (!type(lines.subList(0, then))) {
        return;
      }
      scene.push();
    }
    boolean undoes = step.manner().undoes() && !scene.followsGit();
    boolean compares = step.manner() == Manner.COMPARED && !scene.followsGit();
    boolean withNode = compares && scene.testbed instanceof SimulatedTestbed;
    List<String> earlier = undoes ? observed() : List.of();
    Set<String> differing = withNode ? scene.installation().differing() : Set.of();

    Dump before = scene.dump();
    boolean done = type(lines.subList(then + 1, lines.size()));
    Dump after = scene.dump();
    scene.lost.changedInProxmox(before.until(after));
    all.stream().skip(lines.size() + 1L).map(scene::fill).forEach(scene.cleanUp::add);
    if (!done || before.until(after).isEmpty()) {
      return;
    }
    tally.planted();
    if (compares) {
      referee.add(Sides.agree(scene), "");
    }
    if (withNode) {
      referee.add(scene.installation().compareSides(differing), "");
    }
    if (undoes && !scene.seesLess()) {
      var nothing = new ShownPlan(Json.object().build());
      undo(new Run(List.of("by hand"), nothing, "", ExitCode.DONE, true, before, after), earlier);
    }
  }

  private boolean type(List<String> lines) {
    for (String line : lines) {
      if (line.equals("replaced")) {
        scene.lost.replaced(scene.vmid());
        continue;
      }
      String error = scene.type(line.replaceFirst("^unapplied", "pivm"));
      if (!error.isEmpty()) {
        tally.skip(step.request().name(), error);
        return false;
      }
      if (line.startsWith("unapplied ") && !scene.followsGit()) {
        scene.lost.edited(scene.fill(line).replaceFirst(".*=", ""));
      }
    }
    // HA acts on its own, a little later.
    scene.testbed.pass(Duration.ofMinutes(2));
    return true;
  }

  /** Undoes the change's rows, in a folder that keeps sometimes after it was adopted. */
  private void undo(Run change, List<String> earlier) {
    var random = new Random(step.seed());
    List<String> rows = new ArrayList<>(observed());
    rows.removeAll(earlier);
    if (rows.isEmpty()) {
      referee.add(
          List.of(Law.SILENCE_MEANS_FINE.broken("changes has no row for " + change.differences())),
          scene.lastOutput());
      return;
    }
    if (scene.keeps()
        && random.nextBoolean()
        && !ShownPlan.in(scene.pivm(List.of("apply", "--json"))).hasSteps()) {
      referee.run(Order.of("apply"), Manner.PLAIN, random, false, Map.of());
    }
    referee.undoObserved(change, rows, step.manner(), random);
  }

  /** Returns the ids of the observed changes. */
  private List<String> observed() {
    String rows = scene.pivm(List.of("changes", "--json")).out();
    return rows.isEmpty()
        ? List.of()
        : JsonText.read(rows).objects().stream()
            .map(row -> row.text("id", ""))
            .filter(id -> !id.isEmpty())
            .distinct()
            .toList();
  }
}
