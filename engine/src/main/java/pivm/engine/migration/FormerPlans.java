package pivm.engine.migration;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import pivm.engine.model.action.Action;
import pivm.engine.model.action.Parameter;
import pivm.engine.model.identity.GuestIdentity;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanBasis;
import pivm.engine.model.plan.PlanIdText;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.Actor;
import pivm.engine.store.DocumentMerge;
import pivm.engine.store.Documents;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** Converts the plans of 1.0.0, whose approvals didn't list their effects. */
public final class FormerPlans {
  private static final String PLANS = "assistant-plans";

  /** By id, the text from which each former plan's id was made. */
  private static final String TEXTS = "former-plans";

  private static final String UPDATED = "scheduled-guests";
  private static final String ANSWERS = "reserved-consents";

  /** The tasks whose ids didn't depend on the rest of a guest's configuration. */
  private static final Set<Action> WITHOUT_CONFIG =
      Set.of(
          Action.UPDATE,
          Action.START,
          Action.SHUTDOWN,
          Action.RESTART,
          Action.SNAPSHOT,
          Action.EMPTY_NODE);

  /** Scheduled maintenance had a document of its own. */
  static final Conversion MAINTENANCE =
      Conversion.moving(
          "plans",
          List.of("maintenance"),
          store -> {
            List<Json.Obj> former =
                store.read("maintenance").asObject().members().values().stream()
                    .map(one -> maintenance(one.asObject()))
                    .toList();
            return all -> Conversion.adding(all, former, one -> one.text("id", ""));
          });

  static final Conversion IDS =
      new Conversion(
          TEXTS,
          List.of(PLANS),
          store -> {
            Json.Builder texts = Json.object();
            for (Json.Obj plan : store.read(PLANS).objects()) {
              String text =
                  plan.has("then") ? plan.text("earlier", "") : JsonText.write(plan.get("wish"));
              texts.putIfPresent(plan.text("id", ""), text.isEmpty() ? null : text);
            }
            Json.Obj found = texts.build();
            return all -> found.members().isEmpty() ? all : DocumentMerge.of(all, found);
          },
          _ -> {});

  static final Conversion OF_ASSISTANTS =
      Conversion.moving(
          PLANS,
          List.of(UPDATED),
          store -> {
            Json.Obj updated = store.read(UPDATED).asObject();
            Json.Obj answers = FormerAnswers.converted(store.read(ANSWERS)).asObject();
            return all -> Conversion.each(all, plan -> granted(converted(plan), updated, answers));
          });

  private FormerPlans() {}

  private static Json.Obj maintenance(Json.Obj form) {
    Json.Obj order =
        Json.object()
            .put("request", form.get("request"))
            .put("start", form.get("opens"))
            .put("automatic", true)
            .build();
    String problem = form.text("problem", "");
    return order.toBuilder()
        .put("id", TextDigest.of(JsonText.write(order), 6))
        .put("by", new Actor.Human(form.text("by", "")).label())
        .put("at", Instant.EPOCH.toString())
        .put("state", problem.isEmpty() ? "OPEN" : "STALE")
        .put("needs", "nothing")
        .put("person", form.get("by"))
        .put("grants", grants(Json.object().build(), Json.Null.NULL))
        .put("told", problem)
        .build();
  }

  private static Json grants(Json objects, Json answers) {
    Json effect = Json.object().put("objects", objects).build();
    return Json.array(List.of(Json.object().put("effect", effect).put("answers", answers).build()));
  }

  private static Json.Obj converted(Json.Obj plan) {
    Json.Obj wish = plan.get("wish").asObject();
    Json.Builder next =
        plan.without("run").toBuilder()
            .put("asked", order(plan.get("asked").asObject()))
            .put("wish", order(wish));
    if (!plan.has("then")) {
      next.put("then", Json.array(List.of()));
    }
    if (!plan.text("run", "").isEmpty()) {
      next.put("runs", Json.array(List.of(plan.get("run"))));
    }
    // Its approval didn't let it start by itself, as it would now.
    if (wish.has("start") && !wish.flag("automatic") && "OPEN".equals(plan.text("state"))) {
      next.put("person", "").put("needs", "person");
    }
    return next.build();
  }

  /** The snapshot that PIVM had chosen was stored as {@code name}. */
  private static Json.Obj order(Json.Obj order) {
    Json.Obj named =
        order.has("name")
            ? order.without("name").with(Parameter.SNAPSHOT.field(), order.get("name"))
            : order;
    return named.has("start") ? named.with("automatic", Json.of(true)) : named;
  }

  /** A scheduled update was approved for its guests and nodes. */
  private static Json.Obj granted(Json.Obj plan, Json.Obj updated, Json.Obj answers) {
    String id = plan.text("id", "");
    Json.Obj wish = plan.get("wish").asObject();
    return updated.has(id)
            && plan.list("grants").isEmpty()
            && !plan.text("person", "").isEmpty()
            && wish.has("start")
            && Action.UPDATE.task().equals(wish.text("task"))
        ? plan.with("grants", grants(updated.get(id), answers.get(id)))
        : plan;
  }

  /** Returns the stored answers of an approved plan that has no grants. */
  public static List<Json.Obj> answers(Documents store, String id) {
    return store.read(ANSWERS).asObject().get(id).objects();
  }

  /**
   * True if a plan has got its id by the former rules, and would get it again.
   *
   * @param requester its actor and its user, each on a line
   * @param effects see {@link #effects}; for an edit without a plan, the files before it
   */
  public static boolean hasId(
      Documents store, String id, String requester, Supplier<List<String>> effects) {
    String text = store.read(TEXTS).asObject().text(id);
    return text != null
        && effects.get().stream()
            .anyMatch(one -> TextDigest.of(String.join("\n", text, requester, one), 6).equals(id));
  }

  /** Returns the texts that a plan may have contributed to its former id. */
  public static List<String> effects(Predicate<Action> is, Plan plan, Inventory seen) {
    if (WITHOUT_CONFIG.stream().noneMatch(is)) {
      return List.of(plan.id());
    }
    var parts = new TreeSet<String>();
    for (Step step : plan.steps()) {
      parts.add(step.id() + step.after() + step.node() + FormerAnswers.approved(step.operation()));
    }
    plan.changes().stream()
        .filter(change -> change.vmid() != null)
        .forEach(change -> parts.add(change.subject() + PlanIdText.of(change.fields())));
    for (PlanBasis basis : plan.basis().values()) {
      ObservedGuest guest = seen.guest(basis.vmid());
      parts.add(basis.vmid() + basis.power() + (guest == null ? "" : GuestIdentity.label(guest)));
    }
    return List.of(plan.id(), String.join("\n", parts));
  }
}
