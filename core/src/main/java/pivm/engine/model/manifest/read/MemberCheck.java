package pivm.engine.model.manifest.read;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.Place;
import pivm.engine.model.manifest.schema.FieldNames;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.text.JsonTree;

/** Reads the members of an object, skipping comments. */
public final class MemberCheck {
  private final Findings findings;

  public MemberCheck(Findings findings) {
    this.findings = findings;
  }

  /**
   * Returns the members by name. Repeated and unknown members are reported and left out.
   *
   * @param unknown returns the message for an unknown name; null for a known one
   */
  public SequencedMap<String, JsonTree.Member> read(
      JsonTree.Obj object, Function<String, @Nullable String> unknown) {
    var members = new LinkedHashMap<String, JsonTree.Member>();
    for (JsonTree.Member member : object.members()) {
      if (member.comment()) {
        continue;
      }
      String problem = unknown.apply(member.name());
      if (problem != null) {
        findings.error(member.start(), problem);
        continue;
      }
      JsonTree.Member first = members.putIfAbsent(member.name(), member);
      if (first != null) {
        Place place = findings.source().place(first.start());
        findings.error(
            member.start(),
            member.name()
                + " is a duplicate (first in line "
                + place.line()
                + "); remove one of them");
      }
    }
    return members;
  }

  /** Returns the members that have one of these names. */
  SequencedMap<String, JsonTree.Member> read(
      JsonTree.Obj object, List<String> names, String... further) {
    List<String> known = Stream.concat(names.stream(), Stream.of(further)).toList();
    return read(
        object,
        name ->
            known.contains(name) ? null : "unknown field " + name + NearestName.hint(name, known));
  }

  /**
   * Reports an error if the file contains a single entry instead of a list of entries.
   *
   * @param list the field that a complete manifest contains
   * @param own a field that only an entry contains
   * @return true if the object is an entry
   */
  public boolean isLoneEntry(JsonTree.Obj object, String list, String own) {
    boolean loneEntry = object.find(list) == null && object.find(own) != null;
    if (loneEntry) {
      findings.error(object.start(), "this is a single entry; wrap it in [ ]");
    }
    return loneEntry;
  }

  /** Returns those members of the object that are defined in the given field table. */
  public SequencedMap<String, JsonTree.Member> read(
      JsonTree.Obj object, SchemaFields fields, String prefix) {
    return read(
        object,
        name ->
            fields.find(name) != null
                ? null
                : "unknown field "
                    + prefix
                    + name
                    + (fields.equals(SchemaFields.ENTRY)
                        ? FieldNames.hint(name)
                        : NearestName.hint(name, fields.names())));
  }
}
