package pivm.gitops.plan;

import java.util.ArrayList;
import java.util.List;

/**
 * Compares two texts line by line. A moved line is shown at both its old and its new position, so
 * that an approval covers every change.
 */
final class LineDiff {

  /** Returns {@code - …} for each removed line and {@code + …} for each added one. */
  static List<String> of(List<String> old, List<String> fresh) {
    List<String> lines = new ArrayList<>();
    int from = 0;
    int to = 0;
    while (from < old.size() || to < fresh.size()) {
      int lost = lost(old.subList(from, old.size()), fresh.subList(to, fresh.size()));
      int got = got(old.subList(from + lost, old.size()), fresh.subList(to, fresh.size()));
      old.subList(from, from + lost).forEach(one -> lines.add("- " + one));
      fresh.subList(to, to + got).forEach(one -> lines.add("+ " + one));
      from += lost + 1;
      to += got + 1;
    }
    return lines;
  }

  /** Returns the number of removed lines before the next common line. */
  private static int lost(List<String> old, List<String> fresh) {
    for (int apart = 0; apart < old.size() + fresh.size(); apart++) {
      int most = Math.min(apart, old.size());
      for (int lost = Math.max(0, apart - fresh.size()); lost <= most; lost++) {
        if (goOn(old, lost, fresh, apart - lost)) {
          return lost;
        }
      }
    }
    return old.size();
  }

  private static int got(List<String> old, List<String> fresh) {
    int got = old.isEmpty() ? fresh.size() : fresh.indexOf(old.getFirst());
    return got < 0 ? fresh.size() : got;
  }

  private static boolean goOn(List<String> old, int lost, List<String> fresh, int got) {
    return lost < old.size() && got < fresh.size() && old.get(lost).equals(fresh.get(got));
  }

  private LineDiff() {}
}
