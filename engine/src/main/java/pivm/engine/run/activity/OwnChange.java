package pivm.engine.run.activity;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.Run;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.run.history.History;

/**
 * A change to a guest, made by a PIVM run.
 *
 * @param fields the known new values by field, as in the journal
 * @param done false if the result is unknown, or it failed and may have partly taken effect
 */
public record OwnChange(
    Run run, Instant at, Action action, Map<String, FieldChange> fields, boolean done) {
  /**
   * The ways in which a run changes a guest. Every action except {@link #SET} affects all fields.
   */
  public enum Action {
    SET("set"),
    CREATED("created"),
    ROLLED_BACK("rolled back");

    private final String word;

    Action(String word) {
      this.word = word;
    }

    /** Returns the word in JSON. */
    public String word() {
      return word;
    }
  }

  public OwnChange {
    fields = Map.copyOf(fields);
  }

  /** Returns the changes since the guest was created, newest first. */
  public static List<OwnChange> of(History history, int vmid) {
    List<OwnChange> all = new ArrayList<>();
    for (Run run : history.runsAffecting(vmid)) {
      for (OwnChange one : of(run, vmid).reversed()) {
        all.add(one);
        if (one.done() && one.action() == Action.CREATED) {
          return all;
        }
      }
    }
    return all;
  }

  /** Returns one run's changes to a guest, oldest first. */
  public static List<OwnChange> of(Run run, int vmid) {
    Map<String, List<FieldChange>> changing = run.fields();
    List<OwnChange> changes = new ArrayList<>();
    for (Run.StepRecord step : run.steps()) {
      if (step.vmid() != vmid || !step.mayHaveEffect()) {
        continue;
      }
      JournalRecord.Intent intent = step.sent();
      var fields = new HashMap<String, FieldChange>();
      changing.getOrDefault(step.step(), List.of()).forEach(one -> fields.put(one.path(), one));
      if (intent.operation() instanceof Operation.Create create) {
        Setting.values(create.parameters())
            .forEach((key, text) -> fields.put(key, new FieldChange(key, null, text)));
      }
      Action action =
          intent.operation().makesGuest()
              ? Action.CREATED
              : intent.operation() instanceof Operation.Rollback ? Action.ROLLED_BACK : Action.SET;
      if (action != Action.SET || !fields.isEmpty()) {
        changes.add(new OwnChange(run, step.at(), action, fields, step.done()));
      }
    }
    return changes;
  }

  /** Returns the change to a field or to one of its parts; null if it is unknown. */
  public @Nullable FieldChange of(String field) {
    FieldChange same = fields.get(field);
    return same != null
        ? same
        : fields.values().stream()
            .filter(one -> one.path().startsWith(field + "."))
            .findFirst()
            .orElse(null);
  }

  /** Returns the Proxmox tasks that the runs started. */
  static Set<String> tasks(List<OwnChange> changes) {
    var tasks = new HashSet<String>();
    changes.forEach(one -> one.run().steps().forEach(step -> tasks.addAll(step.upids())));
    return tasks;
  }
}
