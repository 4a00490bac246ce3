package pivm.engine.manager.order;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.manager.PreparedPlan;
import pivm.engine.manager.approval.AnswerStore;
import pivm.engine.manager.pipeline.PlanningResult;
import pivm.engine.manager.request.RequestForm;
import pivm.engine.model.action.Action;
import pivm.engine.model.identity.GuestIdentity;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.plan.EarlierFingerprints;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanBasis;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.Answer;
import pivm.engine.request.Request;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/**
 * Understands the plans that earlier releases stored, whose approvals didn't list their effects.
 */
final class EarlierPlans {

  private static final String MAINTENANCE = "maintenance";

  /** The tasks whose ids didn't depend on the rest of a guest's configuration. */
  private static final Set<Action> WITHOUT_CONFIG =
      Set.of(
          Action.UPDATE,
          Action.START,
          Action.SHUTDOWN,
          Action.RESTART,
          Action.SNAPSHOT,
          Action.EMPTY_NODE);

  private EarlierPlans() {}

  /** Turns scheduled maintenance, which had a document of its own, into plans. */
  static void takeOverMaintenance(PlanRecords records) {
    Store store = records.store();
    Json.Obj waiting = store.read(MAINTENANCE).asObject();
    if (waiting.members().isEmpty()) {
      return;
    }
    // Emptied first: a plan that is taken over twice could start twice.
    var taken = new ArrayList<Json>();
    store.change(
        MAINTENANCE,
        all -> {
          taken.addAll(all.asObject().members().values());
          return Json.object().build();
        });
    for (Json one : taken) {
      Json.Obj form = one.asObject();
      if (RequestForm.read(form.get("request").asObject()) instanceof Request.Maintenance request) {
        Instant opens = Instant.parse(form.text("opens", ""));
        records.keep(
            new ScheduledMaintenance(request, form.text("by", ""), opens, form.text("problem", ""))
                .plan(Instant.EPOCH));
      }
    }
  }

  /** Returns the answers that were reserved for a scheduled plan. */
  static List<Answer> answers(Store store, PlanRecord plan) {
    return store.read("reserved-consents").asObject().get(plan.id()).objects().stream()
        .map(AnswerStore::approval)
        .toList();
  }

  /** Returns the guests and nodes of a scheduled update; null for any other plan. */
  static @Nullable PlanEffect updated(Store store, PlanRecord plan) {
    return plan.approved() && plan.order().isScheduled() && plan.order().is(Action.UPDATE)
        ? new PlanEffect(
            RecordCodec.COMMON.map(
                String.class, store.read("scheduled-guests").asObject().get(plan.id())))
        : null;
  }

  /** True if a draft would have got the id of a stored plan. */
  static boolean hasId(OrderDraft draft, PlanRecord plan) {
    PreparedPlan prepared = draft.prepared();
    Stream<String> effects =
        prepared == null
            ? Stream.of(
                draft.editedBefore().values().stream()
                    .map(text -> "\n" + text)
                    .collect(Collectors.joining()))
            : Stream.of(prepared.planned().plan().id(), effect(draft.order(), prepared.planned()));
    return effects
        .map(effect ->
            TextDigest.of(String.join("\n", plan.earlier(), plan.by(), plan.user(), effect), 6))
        .anyMatch(plan.id()::equals);
  }

  private static String effect(Order order, PlanningResult planned) {
    Plan plan = planned.plan();
    if (WITHOUT_CONFIG.stream().noneMatch(order::is)) {
      return plan.id();
    }
    var parts = new TreeSet<String>();
    for (Step step : plan.steps()) {
      parts.add(
          step.id() + step.after() + step.node() + EarlierFingerprints.approved(step.operation()));
    }
    plan.changes().stream()
        .filter(change -> change.vmid() != null)
        .forEach(change -> parts.add(change.subject() + EarlierFingerprints.text(change.fields())));
    for (PlanBasis basis : plan.basis().values()) {
      ObservedGuest guest = planned.inventory().guest(basis.vmid());
      parts.add(basis.vmid() + basis.power() + (guest == null ? "" : GuestIdentity.label(guest)));
    }
    return String.join("\n", parts);
  }
}
