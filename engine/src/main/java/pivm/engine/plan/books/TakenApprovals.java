package pivm.engine.plan.books;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.memory.Run;
import pivm.engine.rails.Answer;
import pivm.engine.run.history.History;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/**
 * The approvals that the run in progress has taken. They are stored, so that those for work that a
 * killed run never began can be given back.
 */
public record TakenApprovals(Store store) {
  private static final String DOCUMENT = "taken-approvals";

  /**
   * @param after the last run before the one that took them; empty if there is none
   */
  private record Taken(String after, List<Json.Obj> approvals) {}

  /** Call this before the run's journal begins. */
  public void take(List<Answer> approvals) {
    if (approvals.isEmpty()) {
      clear();
      return;
    }
    var taken =
        new Taken(
            new History(store).before(null).findFirst().map(Run::id).orElse(""),
            approvals.stream().map(one -> AnswerStore.form(one).asObject()).toList());
    store.change(DOCUMENT, _ -> RecordCodec.COMMON.write(taken));
  }

  private @Nullable Taken read() {
    Json stored = store.read(DOCUMENT);
    return stored.isNull() ? null : RecordCodec.COMMON.read(Taken.class, stored.asObject());
  }

  public List<Answer> all() {
    Taken taken = read();
    return taken == null
        ? List.of()
        : taken.approvals().stream().map(AnswerStore::approval).toList();
  }

  private void clear() {
    if (read() != null) {
      store.change(DOCUMENT, _ -> Json.Null.NULL);
    }
  }

  /** Gives back the approvals that cover none of the begun steps, and forgets the others. */
  public void giveBackUnused(Set<String> begun) {
    List<Answer> unused =
        all().stream().filter(one -> Collections.disjoint(one.question().steps(), begun)).toList();
    // In this order, a kill in between can't make an approval count twice.
    clear();
    if (!unused.isEmpty()) {
      new AnswerStore(store).giveBack(unused);
    }
  }

  /** Does the same for a killed run, from its journal. The caller must have the turn. */
  public void settle() {
    Taken taken = read();
    if (taken == null) {
      return;
    }
    List<Run> runs =
        new History(store).before(null).takeWhile(run -> !run.id().equals(taken.after())).toList();
    if (runs.stream().anyMatch(run -> run.damaged() > 0)) {
      clear();
    } else {
      giveBackUnused(
          runs.stream()
              .flatMap(run -> run.steps().stream())
              .filter(step -> step.wasSent())
              .map(Run.StepRecord::step)
              .collect(Collectors.toSet()));
    }
  }
}
