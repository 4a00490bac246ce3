package pivm.engine.model.manifest.edit;

import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.read.EntryLayer;
import pivm.engine.model.manifest.read.EntryRow;
import pivm.engine.model.manifest.read.Findings;
import pivm.engine.model.manifest.read.SharedFields;
import pivm.engine.model.manifest.read.SourceText;
import pivm.engine.text.JsonTree;
import pivm.engine.text.JsonTreeReader;

/**
 * The part of a manifest that declares a field.
 *
 * @param part {@code its entry}, {@code its row}, {@code profile web} or {@code defaults}
 * @param line first line of the field, counted from 1
 * @param end last line of the field
 * @param value a normalized form that is identical for equal values, however they are formatted
 */
public record FieldSource(String part, int line, int end, String value) {

  public static final String ENTRY = "its entry";
  public static final String EVERY_NODE = "the entry for every node";

  /**
   * Finds a field in one object of a manifest; null if either is missing.
   *
   * @param field a path with dots; empty for the whole object
   */
  public static @Nullable FieldSource in(
      String manifest, @Nullable JsonTree object, String field, String part) {
    JsonTree value = object;
    for (String name : field.isEmpty() ? new String[0] : field.split("\\.", -1)) {
      value =
          value instanceof JsonTree.Obj parent
              ? parent.members().stream()
                  .filter(one -> one.name().equalsIgnoreCase(name))
                  .map(JsonTree.Member::value)
                  .findFirst()
                  .orElse(null)
              : null;
    }
    var text = new SourceText("", manifest);
    return value == null
        ? null
        : new FieldSource(
            part,
            text.place(value.start()).line(),
            text.place(value.end() - 1).line(),
            field.isEmpty() ? "" : plain(value));
  }

  /**
   * Finds the source of a guest's field; null if the field is not declared.
   *
   * @param path {@code [memory]} or {@code [options, onboot]}; empty for the whole entry
   * @throws IllegalArgumentException if the text isn't a manifest
   */
  public static @Nullable FieldSource of(String manifest, int vmid, List<String> path) {
    JsonTree tree = JsonTreeReader.parse(manifest);
    GuestDeclaration guest = GuestDeclaration.find(ManifestEditor.guests(tree), vmid);
    if (guest == null) {
      return null;
    }
    var ignoredFindings = new Findings(new SourceText("", manifest));
    SharedFields shared =
        tree instanceof JsonTree.Obj object
            ? SharedFields.read(object, ignoredFindings)
            : SharedFields.NONE;
    ignoredFindings.setSubject(guest.vmids().isRow() ? "its row" : ENTRY);
    if (path.isEmpty()) {
      return of(guest.entry().start(), guest.entry().end(), "", ignoredFindings);
    }
    List<EntryLayer> own = EntryRow.read(guest.entry(), "guest", ignoredFindings).guest(vmid);
    JsonTree.Member member =
        shared.under(guest.entry(), own, ignoredFindings).find(path.getFirst());
    if (member != null && path.size() > 1) {
      member = member.value() instanceof JsonTree.Obj group ? group.find(path.get(1)) : null;
    }
    return member == null
        ? null
        : of(member.start(), member.end(), plain(member.value()), ignoredFindings);
  }

  private static FieldSource of(int start, int end, String value, Findings ignoredFindings) {
    Finding first = ignoredFindings.finding(Finding.Severity.WARNING, start, "");
    Finding last = ignoredFindings.finding(Finding.Severity.WARNING, end - 1, "");
    return new FieldSource(first.subject(), first.place().line(), last.place().line(), value);
  }

  private static String plain(JsonTree value) {
    return switch (value) {
      case JsonTree.Obj object ->
          object.members().stream()
              .map(member -> member.name() + ": " + plain(member.value()))
              .collect(Collectors.joining(", ", "{", "}"));
      case JsonTree.Arr list ->
          list.elements().stream()
              .map(FieldSource::plain)
              .collect(Collectors.joining(", ", "[", "]"));
      case JsonTree.Text text -> text.value();
      case JsonTree.Num _, JsonTree.Flag _, JsonTree.Null _ -> value.describe();
    };
  }

  /** {@code profile web (line 4)}. */
  @Override
  public String toString() {
    return part + " (line " + line + ")";
  }
}
