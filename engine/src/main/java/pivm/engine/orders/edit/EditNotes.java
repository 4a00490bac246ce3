package pivm.engine.orders.edit;

import java.util.ArrayList;
import java.util.List;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DeclaredContent;
import pivm.engine.kinds.collection.EveryNode;
import pivm.engine.kinds.collection.Membership;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.stored.Edit;
import pivm.engine.plan.stored.Order;
import pivm.engine.rails.rule.AutoName;

/** Says where other entries or guests keep an edit from doing what was probably meant. */
public final class EditNotes {
  private EditNotes() {}

  /** Names the guests that already provide the service of a new one. */
  public static List<String> twins(Order order, PlanningResult planned) {
    List<String> notes = new ArrayList<>();
    for (Edit edit : order.edits()) {
      DesiredGuest entry =
          edit.createsGuest() ? planned.desired().guest(edit.guests().first()) : null;
      String name = entry == null ? null : entry.hostname();
      if (entry != null && name != null && planned.inventory().guest(entry.vmid()) == null) {
        planned.inventory().guests().values().stream()
            .filter(one -> AutoName.isSameService(name, entry.vmid(), one.name(), one.vmid()))
            .limit(1)
            .forEach(one -> notes.add(one.name() + " exists already; this adds another"));
      }
    }
    return notes;
  }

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
    return List.copyOf(notes);
  }
}
