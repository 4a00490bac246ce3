package pivm.engine.memory;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.memory.ManifestParts.Part;
import pivm.engine.model.inventory.RandomId;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.text.JsonParts;
import pivm.engine.text.JsonTree;
import pivm.engine.text.Worded;
import pivm.proxmox.config.SecretText;

/** Describes the difference between two versions of the manifests, with a line for each entry. */
public final class CommitMessage {
  private static final int LONGEST_SUBJECT = 72;
  private static final int LONGEST_VALUE = 100;
  private static final int MOST_LINES = 100;
  private static final int MOST_IN_SUBJECT = 8;
  private static final List<String> NAMES = List.of("hostname", "name");

  private final ManifestParts parts = new ManifestParts();
  private final Map<String, String> from;
  private final Map<String, String> to;
  private final FieldSet inCluster;

  /**
   * The texts before and after changes in Proxmox were written to them.
   *
   * @param replaced the VMIDs whose entries now describe other guests
   */
  public record Adoption(
      Map<String, String> before, Map<String, String> after, Set<Integer> replaced) {}

  /** In the order in which a subject names them. */
  private enum Verb implements Worded {
    REMOVE,
    ADD,
    RENAME,
    CHANGE
  }

  /**
   * @param fields each with its name as the first word
   */
  private record Line(Verb verb, String name, List<String> fields) {
    String object() {
      return with(fields.stream());
    }

    String withoutValues() {
      return with(fields.stream().map(one -> one.split(" ", 2)[0]));
    }

    private String with(Stream<String> details) {
      return fields.isEmpty() ? name : name + ": " + details.collect(Collectors.joining(", "));
    }

    String withoutVmid() {
      return name.replaceFirst(" \\([\\d-]+\\)$", "");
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
            .filter(part -> !isOnlyReformatted(part))
            .toList();
    Predicate<Part> adopted =
        part -> adoptions.stream().anyMatch(one -> parts.differs(part, one.before(), one.after()));
    Set<Integer> replaced =
        adoptions.stream().flatMap(one -> one.replaced().stream()).collect(Collectors.toSet());
    List<Line> applied = lines(changed.stream().filter(adopted.negate()), Set.of());
    List<Line> kept = lines(changed.stream().filter(adopted), replaced);
    return (first ? "Add the manifests" : subject(applied, kept))
        + "\n"
        + section("Applied", applied)
        + section("From Proxmox", kept)
        + (runs.isEmpty() ? "" : "\nPIVM-Run: " + String.join(", ", runs) + "\n");
  }

  private boolean isOnlyReformatted(Part part) {
    JsonTree was = tree(from, part);
    JsonTree now = tree(to, part);
    return (was instanceof JsonTree.Obj || was instanceof JsonTree.Arr)
        && now != null
        && items(was).equals(items(now));
  }

  private static String subject(List<Line> applied, List<Line> kept) {
    if (applied.isEmpty() && kept.isEmpty()) {
      return "Update the folder's settings and files";
    }
    List<Function<List<Line>, String>> details = new ArrayList<>();
    Stream.<Function<Line, String>>of(Line::object, Line::withoutValues, Line::name)
        .forEach(words -> details.add(lines -> byVerb(lines, words)));
    for (int most = MOST_IN_SUBJECT; most > 0; most--) {
      int named = most;
      details.add(lines ->
          byVerb(lines.subList(0, Math.min(named, lines.size())), Line::withoutVmid)
              + (lines.size() > named
                  ? "; " + CountedNouns.of(lines.size() - named, "other change")
                  : ""));
    }
    String subject = "";
    for (Function<List<Line>, String> detail : details) {
      subject =
          (applied.isEmpty() ? "" : detail.apply(applied))
              + (kept.isEmpty()
                  ? ""
                  : (applied.isEmpty() ? "" : "; ") + "from Proxmox: " + detail.apply(kept));
      if (subject.length() <= LONGEST_SUBJECT) {
        break;
      }
    }
    return capitalized(subject);
  }

  private static String capitalized(String text) {
    return Character.toUpperCase(text.charAt(0)) + text.substring(1);
  }

  private static String byVerb(List<Line> lines, Function<Line, String> words) {
    return lines.stream()
        .collect(
            Collectors.groupingBy(
                Line::verb,
                LinkedHashMap::new,
                Collectors.mapping(words, Collectors.joining(", "))))
        .entrySet()
        .stream()
        .map(one -> one.getKey().word() + " " + one.getValue())
        .collect(Collectors.joining("; "));
  }

  private static String section(String title, List<Line> lines) {
    return lines.isEmpty()
        ? ""
        : "\n"
            + title
            + ":\n"
            + lines.stream()
                .limit(MOST_LINES)
                .map(one -> "- " + capitalized(one.verb().word()) + " " + one.object() + "\n")
                .collect(Collectors.joining())
            + (lines.size() > MOST_LINES ? "- and " + (lines.size() - MOST_LINES) + " more\n" : "");
  }

  private Part entry(Part part) {
    return parts.entry(part, parts.has(to, part) ? to : from);
  }

  private List<Line> lines(Stream<Part> changed, Set<Integer> replaced) {
    return changed
        .collect(Collectors.groupingBy(this::entry, LinkedHashMap::new, Collectors.toList()))
        .entrySet()
        .stream()
        .sorted(Comparator.comparing(one -> !one.getKey().isGuestEntry()))
        .flatMap(one ->
            one.getKey().isGuestEntry() && !Collections.disjoint(one.getKey().vmids(), replaced)
                ? Stream.of(
                    new Line(Verb.REMOVE, name(one.getKey()), List.of()),
                    new Line(Verb.ADD, guest(one.getKey(), to, from), List.of()))
                : Stream.of(line(one.getKey(), one.getValue())))
        .sorted(Comparator.comparing(Line::verb))
        .toList();
  }

  private Line line(Part entry, List<Part> fields) {
    if (!parts.has(to, entry) || value(to, entry.child("state")).equals("absent")) {
      return new Line(Verb.REMOVE, name(entry), List.of());
    }
    if (!parts.has(from, entry) && !entry.path().isEmpty()) {
      // The first edit of an existing object gives it its entry.
      FieldSet own = inCluster.only(one -> one.id().equals(entry.path().getLast()));
      return own.isEmpty() || own.any(FieldSet.Field::isWhole)
          ? new Line(Verb.ADD, name(entry), List.of())
          : new Line(
              Verb.CHANGE,
              name(entry),
              own.fields().stream()
                  .map(one ->
                      parts.has(to, entry.child(one.path()))
                          ? field(entry, entry.child(one.path()))
                          : one.path())
                  .toList());
    }
    String was = entry.isGuestEntry() ? guestName(entry, from) : "";
    boolean renamed =
        !was.isEmpty()
            && !guestName(entry, to).isEmpty()
            && fields.stream().anyMatch(one -> NAMES.contains(one.path().getLast()));
    return new Line(
        renamed ? Verb.RENAME : Verb.CHANGE,
        renamed ? was + " to " + guest(entry, to, from) : name(entry),
        fields.stream()
            .filter(one -> !one.equals(entry) && !(renamed && NAMES.contains(one.path().getLast())))
            .map(one -> field(entry, one))
            .toList());
  }

  private String field(Part entry, Part field) {
    String name =
        oneLine(String.join(".", field.path().subList(entry.path().size(), field.path().size())))
            .replaceFirst("^options\\.", "");
    List<String> was = items(tree(from, field));
    List<String> now = items(tree(to, field));
    String gone = was.stream().filter(one -> !now.contains(one)).collect(Collectors.joining(","));
    String added = now.stream().filter(one -> !was.contains(one)).collect(Collectors.joining(","));
    String change =
        added.isEmpty()
            ? (now.isEmpty() ? "removed" : gone.isEmpty() ? "" : "-" + gone)
            : gone.isEmpty() ? (was.isEmpty() ? "" : "+") + added : gone + " → " + added;
    return change.length() > LONGEST_VALUE || name.equals("description")
        ? name
        : ((name.equals(name(entry)) ? "" : name) + " " + oneLine(change)).strip();
  }

  /** Splits a list or a value with options, so that only what differs is named. */
  private static List<String> items(@Nullable JsonTree value) {
    return switch (value) {
      case null -> List.of();
      case JsonTree.Null _ -> List.of();
      case JsonTree.Arr list ->
          list.elements().stream().map(one -> String.join(" ", items(one))).toList();
      case JsonTree.Obj object ->
          object.members().stream()
              .map(one -> one.name() + "=" + String.join(",", items(one.value())))
              .toList();
      case JsonTree.Text text -> List.of(SecretText.masked(text.value()).split(","));
      default -> List.of(value.describe());
    };
  }

  private String guestName(Part entry, Map<String, String> texts) {
    return NAMES.stream()
        .map(key -> value(texts, entry.child(key)))
        .filter(name -> !name.isEmpty())
        .findFirst()
        .orElse("");
  }

  private String guest(Part entry, Map<String, String> texts, Map<String, String> otherwise) {
    String name = guestName(entry, guestName(entry, texts).isEmpty() ? otherwise : texts);
    return name.isEmpty() ? "guest " + entry.words() : name + " (" + entry.words() + ")";
  }

  private String name(Part entry) {
    if (entry.isGuestEntry()) {
      return guest(entry, from, to);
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
            : RandomId.shortened(entry.path().getLast())
                + " in "
                + (entry.path().size() > 1
                    ? String.join(" ", entry.path().subList(0, entry.path().size() - 1))
                        .replace('_', ' ')
                    : file));
  }

  /** Returns an empty text for a value that is missing. */
  private String value(Map<String, String> texts, Part part) {
    return oneLine(String.join(",", items(tree(texts, part))));
  }

  private @Nullable JsonTree tree(Map<String, String> texts, Part part) {
    JsonParts found = parts.at(texts, part);
    return found == null ? null : found.value();
  }

  private static String oneLine(String text) {
    return text.replaceAll("\\p{C}", " ");
  }
}
