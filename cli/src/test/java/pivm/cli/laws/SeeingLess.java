package pivm.cli.laws;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.api.call.SimResponse;

/** Law 3: seeing less never removes an entry, or a part of one. */
final class SeeingLess {
  private SeeingLess() {}

  /** Returns the objects that exist, and that an apply has taken out of the manifests. */
  static List<Breach> judge(Dump cluster, Map<String, String> before, Map<String, String> after) {
    if (before.equals(after)) {
      return List.of();
    }
    return cluster.items().keySet().stream()
        .filter(item -> hasEntry(before, item) && !hasEntry(after, item))
        .map(item -> Law.NOT_OURS_STAYS.broken(item + " exists, but has lost its entry"))
        .toList();
  }

  private static boolean hasEntry(Map<String, String> manifests, Dump.Item item) {
    String place = item.isGuest() ? "compute/guest/" : item.kind();
    var id =
        Pattern.compile(
            item.isGuest()
                ? "\"vmid\": *" + item.id() + "\\b"
                : Pattern.quote('"' + item.id().replaceFirst("^[^/ ]+/", "") + '"'));
    return manifests.entrySet().stream()
        .anyMatch(file -> file.getKey().contains(place) && id.matcher(file.getValue()).find());
  }

  /**
   * Repeats a command that has nothing left to write while one read fails, and at last with all of
   * them. No manifest may change.
   *
   * @param choice picks some of the paths that it reads
   */
  static List<Breach> withFailedReads(
      Scene scene, List<String> command, UnaryOperator<List<String>> choice) {
    if (!(scene.testbed instanceof SimulatedTestbed simulated)) {
      return List.of();
    }
    SimulatedCluster cluster = simulated.cluster();
    Set<String> reads = new ConcurrentSkipListSet<>();
    cluster.intercept((request, answer) -> {
      if (!request.isWrite()) {
        reads.add(request.path());
      }
      return answer.apply(request);
    });
    scene.pivm(command);
    Map<String, String> before = scene.manifestTexts();
    List<Breach> breaches = new ArrayList<>();
    for (String path : Words.with(choice.apply(List.copyOf(reads)), "nothing")) {
      scene.note("# GET " + path + " fails");
      cluster.intercept((request, answer) ->
          !request.isWrite() && request.path().equals(path)
              ? SimResponse.empty(500, "got timeout")
              : answer.apply(request));
      scene.pivm(command);
      if (!before.equals(scene.manifestTexts())) {
        breaches.add(Law.NOT_OURS_STAYS.broken("the manifests change if GET " + path + " fails"));
        break;
      }
    }
    cluster.intercept((request, answer) -> answer.apply(request));
    return List.copyOf(breaches);
  }
}
