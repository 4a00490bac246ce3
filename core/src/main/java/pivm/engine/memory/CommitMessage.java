package pivm.engine.memory;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.memory.ManifestParts.Part;
import pivm.engine.text.JsonParts;
import pivm.engine.text.JsonTree;

/** Describes the difference between two versions of the manifests, with a line for each entry. */
public final class CommitMessage {
  private static final int LONGEST_SUBJECT = 72;
  private static final int LONGEST_VALUE = 40;
  private static final int MOST_LINES = 100;

  private final ManifestParts parts = new ManifestParts();
  private final Map<String, String> from;
  private final Map<String, String> to;
  private final FieldSet inCluster;

  /** The texts before and after changes in Proxmox were written to them. */
  public record Adoption(Map<String, String> before, Map<String, String> after) {}

  private record Line(String verb, String name, String fields) {
    String object() {
      return fields.isEmpty() ? name : name + ": " + fields;
    }
  }

  /**
   * @param applied the fields that were changed in the cluster
   */
  public CommitMessage(Map<String, String> from, Map<String, String> to, FieldSet applied) {
    this.inCluster = applied;
    this.from = from;
    this.to = to;
  }

  /**
   * @param first true if no manifest has been committed before
   * @param runs the short ids of the runs that have applied the edits
   */
  public String text(boolean first, List<Adoption> adoptions, List<String> runs) {
    List<Part> changed =
        parts.smallestChanged(from, to).stream()
            .filter(part ->
                from.containsKey(part.file())
                    || (!part.path().contains("$schema")
                        && !(first && entry(part).path().isEmpty())))
            .toList();
    Predicate<Part> adopted =
        part -> adoptions.stream().anyMatch(one -> parts.differs(part, one.before(), one.after()));
    List<Line> applied = lines(changed.stream().filter(adopted.negate()));
    List<Line> kept = lines(changed.stream().filter(adopted));
    return (first ? "Add the manifests" : subject(applied, kept))
        + "\n"
        + section("Applied", applied)
        + section("From Proxmox", kept)
        + (runs.isEmpty() ? "" : "\nPIVM-Run: " + String.join(", ", runs) + "\n");
  }

  private static String subject(List<Line> applied, List<Line> kept) {
    if (applied.isEmpty() && kept.isEmpty()) {
      return "Update the folder's settings and files";
    }
    List<String> verbs = applied.stream().map(Line::verb).distinct().toList();
    List<Function<List<Line>, String>> details =
        List.of(
            lines -> lines.stream().map(Line::object).collect(Collectors.joining("; ")),
            lines -> lines.stream().map(Line::name).collect(Collectors.joining(", ")),
            lines ->
                lines.getFirst().name()
                    + (lines.size() > 1 ? " and " + (lines.size() - 1) + " more" : ""));
    List<String> subjects =
        details.stream()
            .map(detail ->
                (applied.isEmpty()
                        ? ""
                        : (verbs.size() == 1 ? verbs.getFirst() : "Change")
                            + " "
                            + detail.apply(applied))
                    + (kept.isEmpty()
                        ? ""
                        : (applied.isEmpty() ? "From" : "; from")
                            + " Proxmox: "
                            + detail.apply(kept.stream().map(CommitMessage::asNoun).toList())))
            .toList();
    return subjects.stream()
        .filter(one -> one.length() <= LONGEST_SUBJECT)
        .findFirst()
        .orElse(subjects.getLast());
  }

  private static Line asNoun(Line line) {
    String state =
        switch (line.verb()) {
          case "Add" -> " added";
          case "Remove" -> " removed";
          default -> "";
        };
    return new Line(line.verb(), line.name() + state, line.fields());
  }

  private static String section(String title, List<Line> lines) {
    return lines.isEmpty()
        ? ""
        : "\n"
            + title
            + ":\n"
            + lines.stream()
                .limit(MOST_LINES)
                .map(one -> "- " + one.verb() + " " + one.object() + "\n")
                .collect(Collectors.joining())
            + (lines.size() > MOST_LINES ? "- and " + (lines.size() - MOST_LINES) + " more\n" : "");
  }

  private Part entry(Part part) {
    return parts.entry(part, parts.has(to, part) ? to : from);
  }

  private List<Line> lines(Stream<Part> changed) {
    return changed
        .collect(Collectors.groupingBy(this::entry, LinkedHashMap::new, Collectors.toList()))
        .entrySet()
        .stream()
        .map(one -> line(one.getKey(), one.getValue()))
        .toList();
  }

  private Line line(Part entry, List<Part> fields) {
    if (!parts.has(to, entry) || value(to, entry.child("state")).equals("absent")) {
      return new Line("Remove", name(entry), "");
    }
    if (!parts.has(from, entry) && !entry.path().isEmpty()) {
      // The first edit of an existing object gives it its entry.
      FieldSet own = inCluster.only(one -> one.id().equals(entry.path().getLast()));
      return own.isEmpty() || own.any(FieldSet.Field::isWhole)
          ? new Line("Add", name(entry), "")
          : new Line(
              "Change",
              name(entry),
              own.fields().stream()
                  .map(one -> (one.path() + " " + value(to, entry.child(one.path()))).strip())
                  .collect(Collectors.joining(", ")));
    }
    return new Line(
        "Change",
        name(entry),
        fields.stream()
            .filter(one -> !one.equals(entry))
            .map(one -> field(entry, one))
            .collect(Collectors.joining(", ")));
  }

  private String field(Part entry, Part field) {
    String name =
        oneLine(String.join(".", field.path().subList(entry.path().size(), field.path().size())))
            .replaceFirst("^options\\.", "");
    String was = value(from, field);
    String now = value(to, field);
    return !parts.has(to, field) || now.equals("null")
        ? name + " removed"
        : now.isEmpty() || now.equals(was)
            ? name
            : name + " " + (was.isEmpty() ? "" : was + " → ") + now;
  }

  private String name(Part entry) {
    if (entry.isGuestEntry()) {
      return Stream.of(from, to)
          .flatMap(
              texts -> Stream.of("hostname", "name").map(key -> value(texts, entry.child(key))))
          .filter(name -> !name.isEmpty())
          .findFirst()
          .orElse("guest " + entry.words());
    }
    String file =
        ResourceKinds.ALL.stream()
            .filter(kind -> kind.path().equals(entry.file()))
            .map(ResourceKind::word)
            .findFirst()
            .orElse(entry.file());
    return oneLine(
        entry.path().isEmpty()
            ? file
            : entry.path().getLast()
                + " in "
                + (entry.path().getFirst().equals("profiles") ? "profiles" : file));
  }

  /** Returns an empty text for a value that is missing, long or composite. */
  private String value(Map<String, String> texts, Part part) {
    JsonParts found = parts.at(texts, part);
    JsonTree tree = found == null ? null : found.value();
    String text =
        switch (tree) {
          case null -> null;
          case JsonTree.Flag _, JsonTree.Null _ -> tree.describe();
          default -> tree.scalar();
        };
    return text == null || text.length() > LONGEST_VALUE ? "" : oneLine(text);
  }

  private static String oneLine(String text) {
    return text.replaceAll("\\p{C}", " ");
  }
}
