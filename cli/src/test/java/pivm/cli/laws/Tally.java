package pivm.cli.laws;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import pivm.engine.ExitCode;

/** Counts steps and refusals: a PIVM that refused everything would break no law. Thread-safe. */
final class Tally {
  static final String CHANGED = "commands that changed the cluster";
  private static final String RUNS = "commands judged";
  private static final String BY_HAND = "troubles planted";

  private final Map<String, Integer> counts = new ConcurrentSkipListMap<>();
  private final Map<String, Integer> reasons = new ConcurrentSkipListMap<>();

  void count(Run run) {
    add(RUNS);
    if (run.changedAnything()) {
      add(CHANGED);
    }
    if (run.plan().isBlocked()) {
      add("commands refused in whole or in part");
      run.plan().blocks().stream()
          .map(one -> one.text("rail"))
          .distinct()
          .forEach(rail -> add("refused by the rail " + rail));
      run.plan().blocks().forEach(one -> reason(one.text("rail") + ": " + one.text("message")));
    } else if (!run.plan().exists() && run.exit() != ExitCode.DONE) {
      add("commands refused in whole or in part");
      add("refused without a plan");
      reason(run.exit() + ": " + run.text());
    }
  }

  void planted() {
    add(BY_HAND);
  }

  void skip(String request, String why) {
    add("requests whose preparation was refused");
    reason("preparing " + request + ": " + why);
  }

  void except(String name) {
    add("exception: " + name);
  }

  /** Returns the new count. */
  int add(String what) {
    return counts.merge(what, 1, Integer::sum);
  }

  int of(String what) {
    return counts.getOrDefault(what, 0);
  }

  /** A step is a judged command, or a planted trouble that the reporters were asked about. */
  int steps() {
    return of(RUNS) + of(BY_HAND);
  }

  private void reason(String text) {
    String line = text.replaceAll("\\s+", " ").replaceAll("\\b[0-9a-f]{8,}\\b|\\d+", "#");
    reasons.merge(line.substring(0, Math.min(line.length(), 200)), 1, Integer::sum);
  }

  /** Lists the refusals' words, for a person to look for needless ones. */
  String reasons() {
    return table(reasons);
  }

  private static String table(Map<String, Integer> counts) {
    return counts.entrySet().stream()
        .map(one -> "%7d  %s%n".formatted(one.getValue(), one.getKey()))
        .collect(Collectors.joining());
  }

  @Override
  public String toString() {
    return table(counts);
  }
}
