package pivm.assistant;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.Coverage;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.stored.Fulfilment;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanRecord.Needs;
import pivm.engine.report.plan.ConsequenceLine;
import pivm.engine.report.plan.PlanJson;
import pivm.proxmox.json.Json;

/** A plan as structured data, with the same content as its text. */
final class PlanData {
  private static final String NEEDS = "needs";

  /** Returns the answer for a request that didn't result in a plan. */
  static Json.Obj needs(Needs needs) {
    return Json.object().put(NEEDS, needs.word()).build();
  }

  /**
   * The state of a plan.
   *
   * @param link the page for approving or merging it; empty if there is none
   */
  static Json.Obj of(PlanRecord storedPlan, Needs needs, String link) {
    return of(storedPlan, storedPlan.state().name().toLowerCase(Locale.ROOT), needs, link);
  }

  /** Converts a plan whose state has changed since its record was stored. */
  static Json.Obj of(PlanRecord storedPlan, String state, Needs needs, String link) {
    Json.Builder data =
        Json.object().put("plan", storedPlan.id()).put("state", state).put(NEEDS, needs.word());
    if (!link.isEmpty()) {
      data.put("link", link);
    }
    if (!storedPlan.run().isEmpty()) {
      data.put("run", storedPlan.run());
    }
    return data.build();
  }

  /** Adds whether the cluster was found to have all that a finished plan asked for. */
  static Json.Obj inEffect(Json.Obj plan, Fulfilment found) {
    Json.Obj data = plan.with("in_effect", Json.of(found == Fulfilment.MET));
    return found == Fulfilment.STORED ? data.with("stored", Json.of(true)) : data;
  }

  /**
   * Adds the effect of a plan.
   *
   * @param planned the plans for the cluster
   * @param manifests the lines removed from and added to the manifests
   */
  static Json.Obj with(
      Json.Obj plan, List<PlanningResult> planned, Visibility reader, List<String> manifests) {
    List<Json.Obj> changes = new ArrayList<>();
    List<Json> consequences = new ArrayList<>();
    for (PlanningResult one : planned) {
      reader
          .shown(one.report())
          .changes()
          .forEach(change -> changes.add(change(change, one.plan().coverage(), one.inventory())));
      ConsequenceLine.of(one.reviewed().consequences(), _ -> true)
          .forEach(line ->
              consequences.add(
                  Json.of(UntrustedText.consequence(line, line.sentence(), one.inventory()))));
    }
    return (consequences.isEmpty() ? plan : plan.with("consequences", Json.array(consequences)))
        .with("changes", Json.array(changes))
        .with(
            "manifests",
            Json.array(manifests.stream().map(UntrustedText::line).map(Json::of).toList()));
  }

  static Json.Obj change(Change change, Coverage coverage, Inventory seen) {
    Json.Builder form =
        Json.object()
            .put("action", change.action().word())
            .put("subject", UntrustedText.sentence(change.subject(), seen));
    Integer vmid = change.vmid();
    if (vmid != null) {
      form.put("vmid", vmid);
    }
    return form.putIfPresent("node", change.node())
        .put("fields", PlanJson.fields(change, coverage, PlanData::field))
        .build();
  }

  /** If a value is untrusted text, the answer only says that the value has changed. */
  private static Json.Obj field(FieldChange field) {
    Json.Builder form =
        Json.object().put("field", field.path()).put("effect", field.effect().word());
    if (!ToolPlanText.isText(field.path())) {
      form.putIfPresent("from", shown(field, field.shownFrom()))
          .putIfPresent("to", shown(field, field.to()));
    }
    return form.build();
  }

  private static @Nullable String shown(FieldChange field, @Nullable String value) {
    if (value == null) {
      return null;
    }
    // The value of an IP set or group itself is its comment.
    return field.path().matches("firewall\\.(ipsets|groups)[^\\[]*")
        ? "present"
        : UntrustedText.setting(
            field.path(),
            field.path().startsWith("firewall.") ? value.replaceFirst("(?s) #.*", "") : value);
  }

  private PlanData() {}
}
