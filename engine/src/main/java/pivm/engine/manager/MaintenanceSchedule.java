package pivm.engine.manager;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.manager.approval.AnswerStore;
import pivm.engine.model.plan.MaintenanceOperation;
import pivm.engine.rails.Answer;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.RecordCodec.Adapter;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/** Stores the maintenance requests that are waiting for their window, at most one per node. */
public record MaintenanceSchedule(Store store) {
  private static final String DOCUMENT = "maintenance";
  private static final RecordCodec CODEC =
      RecordCodec.COMMON.with(
          Adapter.TEXT_OR_EMPTY,
          new Adapter<>(
              Request.class, RequestForm::write, json -> RequestForm.read(json.asObject())),
          new Adapter<>(
              Request.Maintenance.class,
              RequestForm::write,
              json -> (Request.Maintenance) RequestForm.read(json.asObject())));

  /** The request of an entry, which is checked before the rest is read. */
  private record StoredRequest(Request request) {}

  public List<ScheduledMaintenance> all() {
    List<ScheduledMaintenance> all = new ArrayList<>();
    for (Json one : store.read(DOCUMENT).asObject().members().values()) {
      Json.Obj form = one.asObject();
      if (CODEC.read(StoredRequest.class, form).request() instanceof Request.Maintenance) {
        all.add(CODEC.read(ScheduledMaintenance.class, form));
      }
    }
    return all;
  }

  /** Returns null if nothing is scheduled for the node. */
  public @Nullable ScheduledMaintenance of(String node) {
    return all().stream().filter(one -> one.request().node().equals(node)).findFirst().orElse(null);
  }

  /** Schedules maintenance for a node, replacing any that was scheduled for that node before. */
  public void put(ScheduledMaintenance scheduled) {
    store.change(
        DOCUMENT, all -> all.asObject().with(scheduled.request().node(), CODEC.write(scheduled)));
  }

  /**
   * Records why scheduled maintenance didn't start, unless the maintenance has since been cancelled
   * or replaced.
   */
  public void failed(ScheduledMaintenance scheduled, String problem) {
    String node = scheduled.request().node();
    Json.Obj waiting = CODEC.write(scheduled);
    store.change(
        DOCUMENT,
        all ->
            all.asObject().get(node).equals(waiting)
                ? all.asObject().with(node, CODEC.write(scheduled.withProblem(problem)))
                : all);
  }

  /**
   * Removes a node's scheduled maintenance and its approval; returns false if nothing is scheduled
   * for the node.
   */
  public boolean cancel(String node) {
    if (!store.read(DOCUMENT).asObject().has(node)) {
      return false;
    }
    store.change(DOCUMENT, all -> all.asObject().without(node));
    var answers = new AnswerStore(store);
    List<String> steps =
        List.of(MaintenanceOperation.stepId(node, false), MaintenanceOperation.stepId(node, true));
    answers.forget(
        answers.approvals().stream()
            .map(Answer::question)
            .filter(question -> !Collections.disjoint(question.steps(), steps))
            .toList());
    return true;
  }
}
