package pivm.comparison;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Collectors;
import pivm.engine.testing.SimulatedProxmox;

/**
 * The result of replaying recordings on the simulator.
 *
 * @param calls the number of calls that were compared
 * @param skipped the number of calls that weren't, because the states had diverged before them
 * @param disturbed the number of sequences that a timeout or a lost connection ended early
 */
record Comparison(int calls, int skipped, long disturbed, List<Difference> differences) {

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
   */
  record Difference(String place, Exchange real, Exchange simulated) {
    Kind kind() {
      if (real.accepted() != simulated.accepted()) {
        return simulated.accepted() ? Kind.LENIENT : Kind.STRICT;
      }
      return real.state().equals(simulated.state()) ? Kind.REPLY : Kind.STATE;
    }

    String describe() {
      var text = new StringBuilder(kind() + " " + place + ": " + real.describe() + "\n");
      text.append(pair("", real.reply(), simulated.reply()));
      var keys = new TreeSet<>(real.state().keySet());
      keys.addAll(simulated.state().keySet());
      if (kind() == Kind.STATE) {
        keys.forEach(key ->
            text.append(
                pair(
                    key + ": ",
                    real.state().getOrDefault(key, "(none)"),
                    simulated.state().getOrDefault(key, "(none)"))));
      }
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

  /** Replays each recording on a new simulator, for as long as both have the same state. */
  static Comparison of(List<Recording> recordings) throws InterruptedException {
    int calls = 0;
    List<Difference> differences = new ArrayList<>();
    for (Recording recording : recordings) {
      SimulatedProxmox simulator = recording.layout().simulator();
      var side = new Side(simulator, simulator);
      int position = 0;
      for (Exchange real : recording.exchanges()) {
        calls++;
        position++;
        Exchange simulated = side.perform(real.call(), real.reads());
        if (!simulated.equals(real)) {
          var difference = new Difference(recording.name() + "#" + position, real, simulated);
          differences.add(difference);
          if (!real.state().equals(simulated.state())
              || (real.reads().isEmpty() && difference.kind() != Kind.REPLY)) {
            break;
          }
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
