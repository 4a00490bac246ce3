package pivm.comparison;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.testing.SimulatedProxmox;

/**
 * The result of replaying recordings on the simulator.
 *
 * @param calls the number of calls that were compared
 * @param skipped the number of calls that weren't, because the states had diverged before them
 * @param disturbed the number of sequences that a timeout or a lost connection ended early
 */
record Comparison(int calls, int skipped, long disturbed, List<Difference> differences) {

  /** With more unequal values than this, the rest of a sequence would only show their effects. */
  private static final int MOST_UNEQUAL = 3;

  /** The ways in which the simulator can differ. */
  enum Kind {
    /** It accepts what Proxmox refuses. This hides bugs in PIVM. */
    LENIENT,
    /** It refuses what Proxmox accepts. */
    STRICT,
    /** It leaves another configuration. */
    STATE,
    /** It gives another status, reason or task result. */
    REPLY
  }

  /**
   * @param place the recording's name and the call's position in it
   * @param values the real and the simulated value of each key that this call made unequal
   */
  record Difference(
      String place, Exchange real, Exchange simulated, SortedMap<String, List<String>> values) {
    Kind kind() {
      if (real.accepted() != simulated.accepted()) {
        return simulated.accepted() ? Kind.LENIENT : Kind.STRICT;
      }
      return values.isEmpty() ? Kind.REPLY : Kind.STATE;
    }

    String describe() {
      var text = new StringBuilder(kind() + " " + place + ": " + real.describe() + "\n");
      text.append(pair("", real.reply(), simulated.reply()));
      values.forEach((key, both) -> text.append(pair(key + ": ", both.getFirst(), both.getLast())));
      return text.toString();
    }

    private static String pair(String label, String real, String simulated) {
      return Objects.equals(real, simulated)
          ? ""
          : "  Proxmox    "
              + label
              + real.replace("\n", "\\n")
              + "\n  simulator  "
              + label
              + simulated.replace("\n", "\\n")
              + "\n";
    }
  }

  /** Returns the real and the simulated value of each key in which the states differ. */
  private static SortedMap<String, List<String>> unequal(Exchange real, Exchange simulated) {
    var unequal = new TreeMap<String, List<String>>();
    Stream.concat(real.state().keySet().stream(), simulated.state().keySet().stream())
        .forEach(key ->
            unequal.put(
                key,
                List.of(
                    real.state().getOrDefault(key, "(none)"),
                    simulated.state().getOrDefault(key, "(none)"))));
    unequal.values().removeIf(both -> both.getFirst().equals(both.getLast()));
    // A container's system is detected in the template's files, which the simulator doesn't have.
    if (real.reads().stream().anyMatch(path -> path.contains("/lxc/"))
        && !(real.accepted() && real.call().parameters().containsKey("ostype"))) {
      unequal.remove("ostype");
    }
    return unequal;
  }

  /** Replays each recording on a new simulator. A value that stays different only counts once. */
  static Comparison of(List<Recording> recordings) throws InterruptedException {
    int calls = 0;
    List<Difference> differences = new ArrayList<>();
    for (Recording recording : recordings) {
      SimulatedProxmox simulator = recording.layout().simulator();
      var side = new Side(simulator, simulator);
      int position = 0;
      Map<String, List<String>> known = new HashMap<>();
      for (Exchange real : recording.exchanges()) {
        calls++;
        position++;
        Exchange simulated = side.perform(real.call(), real.reads());
        SortedMap<String, List<String>> unequal = unequal(real, simulated);
        var fresh = new TreeMap<>(unequal);
        fresh.entrySet().removeAll(known.entrySet());
        known.putAll(unequal);
        if (!fresh.isEmpty() || !real.reply().equals(simulated.reply())) {
          differences.add(
              new Difference(recording.name() + "#" + position, real, simulated, fresh));
        }
        if (unequal.size() > MOST_UNEQUAL
            || (real.reads().isEmpty() && real.accepted() != simulated.accepted())) {
          break;
        }
      }
    }
    return new Comparison(
        calls,
        recordings.stream().mapToInt(one -> one.exchanges().size()).sum() - calls,
        recordings.stream().filter(Recording::disturbed).count(),
        differences);
  }

  /** Returns the percentage of the compared calls on which both agree. */
  double agreement() {
    return calls == 0 ? 0 : 100.0 * (calls - differences.size()) / calls;
  }

  List<Difference> lenient() {
    return differences.stream().filter(one -> one.kind() == Kind.LENIENT).toList();
  }

  String summary() {
    return String.format(
        Locale.ROOT,
        "%d calls compared, %d differ (%.2f %% agree); the simulator accepts %d that Proxmox refuses."
            + " %d calls after a difference were skipped, and %d sequences ended early.",
        calls,
        differences.size(),
        agreement(),
        lenient().size(),
        skipped,
        disturbed);
  }

  /** Lists the differences, the lenient ones first. */
  String report() {
    return differences.stream()
            .sorted(Comparator.comparing(Difference::kind))
            .map(Difference::describe)
            .collect(Collectors.joining())
        + summary()
        + "\n";
  }
}
