package pivm.cli.plan;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.Difference;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Side;
import pivm.engine.report.DateText;
import pivm.engine.report.DeclaredIn;
import pivm.engine.report.NameList;
import pivm.engine.report.SameReasons;
import pivm.engine.report.TextTable;
import pivm.engine.run.history.DriftLog.Field;

/** The differences for people: each field, where it was changed, since when and by whom. */
record DriftTable(Plan plan, SortedMap<Field, Instant> since, SortedMap<Field, String> authors) {

  /** Returns a further sentence about the guests that nobody changed in Proxmox; may be empty. */
  String edits() {
    long edited =
        plan.changes().stream()
            .filter(change -> change.action() != ChangeAction.PENDING && !change.isLeft())
            .filter(change ->
                change.action() != ChangeAction.REPORT
                    && plan.comparison().side(change, null) == Side.MANIFEST
                    && change.compared().stream()
                        .allMatch(field -> plan.comparison().side(change, field) == Side.MANIFEST))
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
    // An object that can't be planned has no change.
    Set<Address> blocked =
        plan.obstacles().stream()
            .map(one -> one.about().address())
            .collect(Collectors.toCollection(HashSet::new));
    plan.changes().forEach(change -> blocked.remove(change.about().address()));
    for (Difference one : plan.differences()) {
      if (blocked.contains(one.about().address())) {
        var field =
            new FieldChange(one.field(), one.actual(), one.declared(), ChangeEffect.NONE, "");
        table.row(
            one.about().text(),
            one.field(),
            shown(field, field.from()),
            shown(field, field.to()),
            one.side().shown(),
            "",
            "");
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
    return plan.comparison().side(change, field).shown();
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
