package pivm.cli.laws;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import pivm.cli.InProcess.Result;
import pivm.cli.fixture.GitFolder;
import pivm.engine.ExitCode;

/** PIVM on the first node, beside the scene's laptop: the same manifests, but its own records. */
final class Installation {
  private static final List<String> PLAN = List.of("plan", "--json");

  private final Scene scene;
  private final Path manifests;
  private final Map<String, String> environment;

  Installation(Scene scene, Path folder) {
    this.scene = scene;
    manifests = folder.resolve("manifests");
    environment = new HashMap<>(scene.environment());
    environment.keySet().removeIf(name -> name.matches("HOME|PIVM_(?!ACTOR|TRUST).*"));
    environment.putAll(((SimulatedTestbed) scene.testbed).onNode(folder));
  }

  /** Carries out {@code pivm …} or {@code follow}. Returns why it failed; empty if it didn't. */
  String type(List<String> words) {
    Result result =
        words.getFirst().equals("follow") ? follow() : pivm(words.subList(1, words.size()));
    return result.exit() == ExitCode.DONE ? "" : result.exit() + ": " + result.err().strip();
  }

  private Result follow() {
    SavedFiles.of(scene.manifests).copyTo(manifests);
    try {
      GitFolder.in(manifests).commit("Edit");
    } catch (IOException | InterruptedException failed) {
      throw new IllegalStateException(failed);
    }
    return pivm(List.of("gitops", "enable", manifests.toString(), "--yes"));
  }

  private Result pivm(List<String> words) {
    SavedFiles.of(scene.manifests).copyTo(manifests);
    scene.note("# on the node");
    ((SimulatedTestbed) scene.testbed).mirror();
    return scene.run(manifests, environment, words);
  }

  /** Law 4: the laptop and the node answer a command alike. Neither carries it out. */
  List<Breach> compare(List<String> command) {
    List<String> planning = Words.with(command, "--json");
    return compare(scene.pivm(planning), pivm(planning));
  }

  static List<Breach> compare(Result laptop, Result node) {
    return answer(laptop).equals(answer(node))
        ? List.of()
        : List.of(
            Law.ONE_VERDICT.broken(
                "the laptop " + answer(laptop) + ", but the node " + answer(node)));
  }

  /** Lets both machines plan, and returns the fields that differ on either. */
  Set<String> differing() {
    var fields = new HashSet<>(sides(scene.pivm(PLAN)).keySet());
    fields.addAll(sides(pivm(PLAN)).keySet());
    return fields;
  }

  /**
   * Law 4: after a manual change, both machines blame Proxmox.
   *
   * @param earlier the fields that differed before it, about which they may know different things
   */
  List<Breach> compareSides(Set<String> earlier) {
    return compareSides(sides(scene.pivm(PLAN)), sides(pivm(PLAN)), earlier);
  }

  static List<Breach> compareSides(
      Map<String, String> laptop, Map<String, String> node, Set<String> earlier) {
    return laptop.keySet().stream()
        .filter(field -> !earlier.contains(field) && node.containsKey(field))
        .filter(field -> !"proxmox".equals(laptop.get(field)) || !"proxmox".equals(node.get(field)))
        .map(field ->
            Law.ONE_VERDICT.broken(
                "the laptop names the side %s, and the node %s: %s"
                    .formatted(laptop.get(field), node.get(field), field)))
        .toList();
  }

  private static Map<String, String> sides(Result plan) {
    return Sides.all(ShownPlan.in(plan));
  }

  /** Root may do more than a token, so only what the records decide is compared. */
  private static String answer(Result result) {
    ShownPlan plan = ShownPlan.in(result);
    if (result.exit() == ExitCode.BLOCKED && !plan.exists()) {
      return "refuses";
    }
    return plan.blocks().stream().anyMatch(one -> "hold".equals(one.text("rail")))
        ? "sees a hold"
        : "goes on";
  }
}
