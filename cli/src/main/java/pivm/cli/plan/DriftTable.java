package pivm.cli.plan;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.report.DateText;
import pivm.engine.report.DeclaredIn;
import pivm.engine.report.NameList;
import pivm.engine.report.SameReasons;
import pivm.engine.report.TextTable;
import pivm.engine.run.history.DriftLog.Field;
import pivm.engine.run.history.SyncedValues;

/** The differences for people: each field, where it was changed, since when and by whom. */
record DriftTable(
    Plan plan,
    Inventory seen,
    SortedMap<Field, Instant> since,
    SortedMap<Field, String> authors,
    SyncedValues synced) {
  /** Returns a further sentence about the guests that nobody changed in Proxmox; may be empty. */
  String edits() {
    long edited =
        plan.changes().stream()
            .filter(change -> change.action() != ChangeAction.PENDING && !change.isLeft())
            .filter(change ->
                change.fields().isEmpty()
                    ? synced.side(change, null, seen) == SyncedValues.Side.MANIFEST
                    : change.compared().stream()
                        .allMatch(field ->
                            synced.side(change, field, seen) == SyncedValues.Side.MANIFEST))
            .count();
    return edited == 0
        ? ""
        : " "
            + CountedNouns.of(edited, "only has", "only have")
            + " edits that aren't applied yet.";
  }

  TextTable forPeople(DeclaredIn source, DateText dates) {
    TextTable.Builder table =
        TextTable.of(
                plan.changes().stream().allMatch(one -> one.vmid() != null) ? "Guest" : "Object",
                "Field",
                "Proxmox",
                source.title(),
                "Changed in",
                "Seen since",
                "By")
            .noWrap("Seen since")
            .spare("By")
            .spare("Seen since");
    for (Change change : plan.changes()) {
      String name = name(change);
      boolean createsOrDestroys =
          change.action() == ChangeAction.CREATE || change.action() == ChangeAction.DESTROY;
      if (createsOrDestroys || change.fields().isEmpty()) {
        String first = firstSeen(change, null, dates);
        table.row(
            name, "", is(change.action()), wanted(change.action()), side(change, null), first, "");
        continue;
      }
      for (FieldChange field : change.compared()) {
        table.row(
            name,
            field.path(),
            shown(field, field.from()),
            shown(field, field.to()),
            side(change, field),
            firstSeen(change, field.path(), dates),
            change.vmid() == null
                ? ""
                : authors.getOrDefault(new Field(change.vmid(), field.path()), ""));
      }
    }
    for (List<Obstacle> same : SameReasons.groups(plan.obstacles(), Obstacle::message)) {
      table.row(
          names(same.stream().map(Obstacle::about).toList()),
          "",
          "",
          same.getFirst().message(),
          "",
          "",
          "");
    }
    for (List<UnreadPart> same : SameReasons.groups(plan.coverage().unseen(), UnreadPart::reason)) {
      table.row(
          names(same.stream().map(UnreadPart::about).toList()),
          "",
          "unknown",
          same.getFirst().reason(),
          "",
          "",
          "");
    }
    return table.build();
  }

  private static String is(ChangeAction action) {
    return switch (action) {
      case CREATE, GONE -> "missing";
      case DESTROY, REPORT -> "there";
      default -> "";
    };
  }

  private static String wanted(ChangeAction action) {
    return switch (action) {
      case CREATE, GONE -> "declared";
      case DESTROY -> "absent";
      case REPORT -> "not declared";
      default -> action.word();
    };
  }

  private static String name(Change change) {
    return change.vmid() == null && change.node() != null
        ? change.subject() + " on " + change.node()
        : change.subject();
  }

  private String firstSeen(Change change, @Nullable String path, DateText dates) {
    return since.entrySet().stream()
        .filter(one -> change.vmid() != null && one.getKey().vmid() == change.vmid())
        .filter(one -> path == null || one.getKey().path().equals(path))
        .map(Map.Entry::getValue)
        .min(Comparator.naturalOrder())
        .map(dates::moment)
        .orElse("");
  }

  private String side(Change change, @Nullable FieldChange field) {
    return switch (synced.side(change, field, seen)) {
      case MANIFEST -> "manifest";
      case PROXMOX -> "Proxmox";
      case UNKNOWN -> "unknown";
    };
  }

  private static String shown(FieldChange field, @Nullable String value) {
    return value == null ? "" : field.counted(value);
  }

  private static String names(List<Subject> subjects) {
    return subjects.size() == 1
        ? subjects.getFirst().text()
        : NameList.of(subjects.stream().map(Subject::name).toList());
  }
}
