package pivm.simulator.state;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Creates the output of {@code diff -b -N -u} for two short texts. */
public final class UnifiedDiff {
  private static final int CONTEXT = 3;

  private UnifiedDiff() {}

  /** A line with its mark: unchanged (blank), removed (minus) or added (plus). */
  private record Edit(char sign, String text) {}

  /**
   * Returns the diff.
   *
   * @param head the diff's first two lines
   * @return null if the texts differ only in white space
   */
  public static @Nullable String of(String head, String before, String after) {
    List<Edit> edits = edits(before.lines().toList(), after.lines().toList());
    var out = new StringBuilder(head);
    int old = 0;
    int now = 0;
    int at = 0;
    boolean any = false;
    while (at < edits.size()) {
      if (edits.get(at).sign() == ' ' && !near(edits, at)) {
        old++;
        now++;
        at++;
        continue;
      }
      int end = at;
      while (end < edits.size() && (edits.get(end).sign() != ' ' || near(edits, end))) {
        end++;
      }
      List<Edit> hunk = edits.subList(at, end);
      int less = (int) hunk.stream().filter(edit -> edit.sign() != '+').count();
      int more = (int) hunk.stream().filter(edit -> edit.sign() != '-').count();
      out.append("@@ -" + range(old, less) + " +" + range(now, more) + " @@\n");
      hunk.forEach(edit -> out.append(edit.sign()).append(edit.text()).append('\n'));
      old += less;
      now += more;
      at = end;
      any = true;
    }
    return any ? out.toString() : null;
  }

  private static String range(int from, int count) {
    int start = count == 0 ? from : from + 1;
    return count == 1 ? Integer.toString(start) : start + "," + count;
  }

  private static boolean near(List<Edit> edits, int at) {
    int from = Math.max(0, at - CONTEXT);
    int to = Math.min(edits.size(), at + CONTEXT + 1);
    return edits.subList(from, to).stream().anyMatch(edit -> edit.sign() != ' ');
  }

  private static List<Edit> edits(List<String> before, List<String> after) {
    List<String> left = before.stream().map(UnifiedDiff::normalized).toList();
    List<String> right = after.stream().map(UnifiedDiff::normalized).toList();
    int[][] common = new int[before.size() + 1][after.size() + 1];
    for (int i = before.size() - 1; i >= 0; i--) {
      for (int j = after.size() - 1; j >= 0; j--) {
        common[i][j] =
            left.get(i).equals(right.get(j))
                ? common[i + 1][j + 1] + 1
                : Math.max(common[i + 1][j], common[i][j + 1]);
      }
    }
    List<Edit> edits = new ArrayList<>();
    int i = 0;
    int j = 0;
    while (i < before.size() || j < after.size()) {
      if (i < before.size() && j < after.size() && left.get(i).equals(right.get(j))) {
        edits.add(new Edit(' ', before.get(i++)));
        j++;
      } else if (j == after.size() || (i < before.size() && common[i + 1][j] >= common[i][j + 1])) {
        edits.add(new Edit('-', before.get(i++)));
      } else {
        edits.add(new Edit('+', after.get(j++)));
      }
    }
    join(edits);
    return edits;
  }

  /**
   * Like diff, moves a group of added lines up to join the previous group if the result is
   * equivalent.
   */
  private static void join(List<Edit> edits) {
    for (int start = 2; start < edits.size(); start++) {
      int end = start;
      while (end < edits.size() && edits.get(end).sign() == '+') {
        end++;
      }
      Edit between = edits.get(start - 1);
      if (end > start
          && between.sign() == ' '
          && edits.get(start - 2).sign() != ' '
          && normalized(between.text()).equals(normalized(edits.get(end - 1).text()))) {
        edits.remove(start - 1);
        edits.set(end - 2, between);
        edits.add(start - 1, new Edit('+', between.text()));
      }
      start = Math.max(start, end - 1);
    }
  }

  /** Ignores the amount of white space. */
  private static String normalized(String line) {
    return line.stripTrailing().replaceAll("\\s+", " ");
  }
}
