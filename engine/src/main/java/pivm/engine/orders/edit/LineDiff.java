package pivm.engine.orders.edit;

import com.github.difflib.DiffUtils;
import com.github.difflib.algorithm.DiffAlgorithmListener;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;

/**
 * Compares two texts line by line. A moved line is shown at both its old and its new position, so
 * that an approval covers every change.
 */
public final class LineDiff {
  private static final int MOST_CHANGES = 5_000;
  private static final int MOST_STEPS = 500_000_000;

  /** Returns {@code - …} for each removed line and {@code + …} for each added one. */
  public static List<String> of(List<String> old, List<String> fresh) {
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

  /** If the texts are too different for a quick search, all their lines are shown. */
  private static List<String> between(List<String> old, List<String> fresh) {
    if (old.isEmpty() || fresh.isEmpty()) {
      return marked(old, fresh).toList();
    }
    var limit = new Limit(Math.min(MOST_CHANGES, MOST_STEPS / (old.size() + fresh.size())));
    try {
      return DiffUtils.diff(old, fresh, limit).getDeltas().stream()
          .flatMap(delta -> marked(delta.getSource().getLines(), delta.getTarget().getLines()))
          .toList();
    } catch (CancellationException tooDifferent) {
      return marked(old, fresh).toList();
    }
  }

  /** Ends the search, whose time grows with the number of lines times that of the changes. */
  private record Limit(int changes) implements DiffAlgorithmListener {
    @Override
    public void diffStart() {}

    @Override
    public void diffStep(int tried, int most) {
      if (tried > changes) {
        throw new CancellationException();
      }
    }

    @Override
    public void diffEnd() {}
  }

  private static Stream<String> marked(List<String> lost, List<String> added) {
    return Stream.concat(lost.stream().map("- "::concat), added.stream().map("+ "::concat));
  }

  private LineDiff() {}
}
