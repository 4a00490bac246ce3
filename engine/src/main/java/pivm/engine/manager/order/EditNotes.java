package pivm.engine.manager.order;

import java.util.ArrayList;
import java.util.List;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DeclaredContent;
import pivm.engine.kinds.collection.EveryNode;
import pivm.engine.kinds.collection.Membership;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.manager.DeclaredResources;

/** Says where another entry keeps an edit of a collection from having its full effect. */
public final class EditNotes {
  private EditNotes() {}

  /** Returns sentences without a full stop. */
  public static List<String> of(Edit edit, DeclaredResources declared) {
    ClusterCollection row = ClusterCollections.ofEntry(edit.kind());
    if (row == null) {
      return List.of();
    }
    List<String> notes = new ArrayList<>();
    if (row.hasContent()
        && edit.set().stream()
            .anyMatch(word ->
                Edit.field(word).equals(DeclaredContent.TEXT) && FileTexts.hasFalseBreak(word))) {
      notes.add(
          "the text has a backslash and an n, which is no line break; for several lines, name a file as its source");
    }
    if (row.isForEveryNode(edit.id())) {
      declared.of(ResourceKinds.of(row)).objects().values().stream()
          .filter(
              own -> !own.id().equals(edit.id()) && row.forEveryNode(own.id()).equals(edit.id()))
          .filter(own ->
              edit.verb() == Edit.Verb.REMOVE
                  || edit.set().stream().anyMatch(field -> EveryNode.overrides(own, field)))
          .forEach(own ->
              notes.add(
                  "the entry %s at %s overrides this; delete it there if %s should follow"
                      .formatted(own.id(), own.place(), row.owner(own.id()))));
    }
    if (edit.verb() == Edit.Verb.CHANGE && row.guestEnd() instanceof Membership members) {
      for (String field : edit.set()) {
        String[] word = field.split("=", 2);
        notes.addAll(
            members.staying(
                row.kind(), edit.id(), word[0], word[1], declared.ifValid(ResourceKinds.GUESTS)));
      }
    }
    return notes;
  }
}
