package pivm.engine.report.plan;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import pivm.engine.report.SameReasons;
import pivm.engine.report.plan.PlanGroup.Category;

/** Combines the lines of a plan that say the same about several objects. */
final class SimilarLines {
  /** Combines lines that only differ in their objects, within the selected categories. */
  static List<PlanLine> joined(List<PlanLine> each, Predicate<Category> categories) {
    Map<Object, List<PlanLine>> joined = new LinkedHashMap<>();
    for (PlanLine line : each) {
      Object key = categories.test(line.category()) ? line.shared() : line;
      joined.computeIfAbsent(key, _ -> new ArrayList<>()).add(line);
    }
    return joined.values().stream().map(PlanLine::of).toList();
  }

  /**
   * Also brings together the changes that can't be made for the same reason, even if that reason
   * mentions each one's own VMID or node. Their lines then follow each other and have the same
   * notes.
   */
  static List<PlanLine> byReason(List<PlanLine> each) {
    List<PlanLine> lines = new ArrayList<>();
    for (List<PlanLine> same :
        SameReasons.groups(
            each, line -> line.cause() == null ? line : List.of(line.category(), general(line)))) {
      List<String> notes = same.size() == 1 ? same.getFirst().notes() : common(same);
      same.forEach(line -> lines.add(line.withNotes(notes)));
    }
    return joined(lines, _ -> true);
  }

  /**
   * Counts the objects of the lines up to this one that have its notes; 0 if the next has them too.
   */
  static int sharingNotes(List<PlanLine> lines, int index) {
    PlanLine line = lines.get(index);
    Predicate<PlanLine> same =
        other -> other.category() == line.category() && other.notes().equals(line.notes());
    if (index + 1 < lines.size() && same.test(lines.get(index + 1))) {
      return 0;
    }
    return lines.subList(0, index + 1).reversed().stream()
        .takeWhile(same)
        .mapToInt(one -> one.subjects().size())
        .sum();
  }

  private static List<String> common(List<PlanLine> same) {
    List<PlanSubject> subjects = same.stream().map(line -> line.subjects().getFirst()).toList();
    List<Integer> vmids = subjects.stream().map(PlanSubject::vmid).toList();
    List<String> nodes = subjects.stream().map(SimilarLines::node).toList();
    return general(same.getFirst()).stream()
        .map(note -> SameReasons.forAll(note, vmids, nodes))
        .toList();
  }

  private static List<String> general(PlanLine line) {
    PlanSubject subject = line.subjects().getFirst();
    String own = subject.type() + " " + subject.vmid() + " " + subject.name() + " ";
    return line.notes().stream()
        .map(note ->
            note.startsWith(own) ? "It " + note.substring(own.length()) : note.replace(own, "it "))
        .map(note -> SameReasons.general(note, subject.vmid(), node(subject)))
        .toList();
  }

  private static String node(PlanSubject subject) {
    return subject.type().equals("node") ? subject.name() : subject.node();
  }

  private SimilarLines() {}
}
