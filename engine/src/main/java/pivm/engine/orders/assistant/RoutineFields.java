package pivm.engine.orders.assistant;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.SetupOperation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.plan.stored.Edit;

/**
 * The fields that an assistant may set without approval. The others grant permanent permissions,
 * run commands, give access to a guest, could make it unreachable, or can't be reverted, such as a
 * disk's size.
 */
final class RoutineFields {
  /** The total size of new disks, in GiB. */
  private static final int MOST_DISK = 100;

  private static final Pattern DISK =
      Pattern.compile("(?:storage|rootfs|scsi0)=[^:]*:(\\d{1,9}).*");

  /** Patterns for {@code FIELD=VALUE}, in an entry and in the plan that follows from it. */
  private record Field(String inEntry, String inPlan, boolean onlyIfNew) {}

  private static final List<Field> ALL =
      List.of(
          new Field("(memory|swap|cores|sockets)=.*", "(memory|swap|cores|sockets)=.*", false),
          new Field("state=.*", "power=.*", false),
          new Field(
              "options\\.(onboot|tags|description)=.*", "(onboot|tags|description)=.*", false),
          new Field(
              "(type|node)=.*",
              "(scsihw|boot|ostype|agent)=.*|unprivileged=1|serial0=socket|vga=serial0|cpu=x86-64-v[23].*",
              true),
          new Field("hostname=.*", "(hostname|name)=.*", true),
          new Field("template=.*", "(template|image)=.*", true),
          new Field("storage=.*", "(rootfs|scsi0)=[\\w.-]+:\\d+([,.].*)?", true),
          new Field("net0(\\.gw)?=.*", "net0(\\.\\w+)?=.*", true),
          new Field(
              "cloud_init\\.(enable|ipconfig0)=.*", "ide2=[\\w.-]+:cloudinit|ipconfig0=.*", true),
          // Other features would give the container access to the node.
          new Field("options\\.features=nesting=1", "features=nesting=1", true));

  private record Value(String field, String assignment, boolean ofNewGuest) {
    boolean isRoutine(Function<Field, String> pattern) {
      return ALL.stream()
          .anyMatch(one ->
              (ofNewGuest || !one.onlyIfNew) && assignment.matches("(?s)" + pattern.apply(one)));
    }
  }

  private RoutineFields() {}

  /** True if an existing guest's field is routine, by its name in a plan. */
  static boolean includes(String path) {
    return new Value(path, path + "=", false).isRoutine(Field::inPlan);
  }

  /** Returns the part of a tool's edits that needs a person; null if there is none. */
  static @Nullable String exceededBy(List<Edit> edits) {
    List<Value> values = new ArrayList<>();
    for (Edit edit : edits) {
      if (!edit.isOfGuests()) {
        return edit.kindWords();
      }
      if (edit.verb() == Edit.Verb.IGNORE) {
        return "What git ignores";
      }
      if (edit.verb() == Edit.Verb.RESET_TO_GIT) {
        return "A manual change";
      }
      edit.set()
          .forEach(word -> values.add(new Value(Edit.field(word), word, edit.createsGuest())));
    }
    return exceededBy(values, Field::inEntry);
  }

  /** The same for entries that were edited in a shell, from what their plan changes. */
  static @Nullable String exceededBy(Plan plan) {
    for (Step step : plan.steps()) {
      if (!step.onGuest() || step.operation() instanceof SetupOperation) {
        return step.id();
      }
    }
    List<Value> values = new ArrayList<>();
    for (Change change : plan.changes()) {
      for (FieldChange field : change.fields()) {
        if (field.effect() != ChangeEffect.REPORTED && change.action() != ChangeAction.PENDING) {
          values.add(
              new Value(
                  field.path(),
                  field.path() + "=" + field.to(),
                  change.action() == ChangeAction.CREATE));
        }
      }
    }
    return exceededBy(values, Field::inPlan);
  }

  private static @Nullable String exceededBy(List<Value> values, Function<Field, String> pattern) {
    long disks = 0;
    for (Value value : values) {
      if (!value.isRoutine(pattern)) {
        return value.field;
      }
      Matcher size = DISK.matcher(value.assignment);
      disks += size.matches() ? Long.parseLong(size.group(1)) : 0;
    }
    return disks > MOST_DISK ? "Disk space of " + disks + " GiB" : null;
  }
}
