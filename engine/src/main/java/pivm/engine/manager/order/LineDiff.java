package pivm.engine.manager.order;

import com.github.difflib.DiffUtils;
import java.util.List;
import java.util.stream.Stream;

/**
 * Compares two texts line by line. A moved line is shown at both its old and its new position, so
 * that an approval covers every change.
 */
final class LineDiff {

  /** Returns {@code - …} for each removed line and {@code + …} for each added one. */
  static List<String> of(List<String> old, List<String> fresh) {
    int shorter = Math.min(old.size(), fresh.size());
    int head = 0;
    while (head < shorter && old.get(head).equals(fresh.get(head))) {
      head++;
    }
    // Otherwise, a new entry's braces would be matched with those of the entries after it.
    int tail = 0;
    while (head + tail < shorter && old.reversed().get(tail).equals(fresh.reversed().get(tail))) {
      tail++;
    }
    return between(old.subList(head, old.size() - tail), fresh.subList(head, fresh.size() - tail));
  }

  private static List<String> between(List<String> old, List<String> fresh) {
    // The search takes quadratic time even if there is nothing to find, as for a new file.
    if (old.isEmpty() || fresh.isEmpty()) {
      return marked(old, fresh).toList();
    }
    return DiffUtils.diff(old, fresh).getDeltas().stream()
        .flatMap(delta -> marked(delta.getSource().getLines(), delta.getTarget().getLines()))
        .toList();
  }

  private static Stream<String> marked(List<String> lost, List<String> added) {
    return Stream.concat(lost.stream().map("- "::concat), added.stream().map("+ "::concat));
  }

  private LineDiff() {}
}
