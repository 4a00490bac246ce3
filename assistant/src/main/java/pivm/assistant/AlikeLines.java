package pivm.assistant;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import pivm.engine.report.NameList;

/** Combines the lines of a plan that say the same thing about many objects. */
final class AlikeLines {
  private static final int FROM = 4;
  private static final int MOST_NAMED = 50;

  private final SequencedMap<List<String>, List<Line>> groups = new LinkedHashMap<>();

  private record Line(String subject, List<String> alone) {}

  /**
   * Adds the lines about an object.
   *
   * @param common the lines shared by all similar objects; the objects are listed after the first
   *     line
   * @param ownLines the lines to use for this object if there are too few similar objects to
   *     combine
   */
  void add(String subject, List<String> common, List<String> ownLines) {
    groups.computeIfAbsent(common, _ -> new ArrayList<>()).add(new Line(subject, ownLines));
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    groups.forEach((common, same) -> {
      if (same.size() < FROM) {
        same.forEach(one -> lines.addAll(one.alone()));
      } else {
        List<String> subjects = same.stream().map(Line::subject).toList();
        lines.add(
            common.getFirst()
                + ", each of "
                + same.size()
                + ": "
                + NameList.some(subjects, MOST_NAMED));
        lines.addAll(common.subList(1, common.size()));
      }
    });
    return lines;
  }
}
