package pivm.engine.kinds.collection;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/**
 * The facts needed to review a change.
 *
 * @param objects the fields of all visible objects of the collection, by id
 * @param answers the responses to the calls that the review requested, except calls that were
 *     refused
 * @param refusals Proxmox's reasons for the refused calls
 * @param steps the other steps of the plan; empty right before the change is made, because they
 *     have finished by then
 */
public record ObjectFacts(
    Inventory inventory,
    SortedMap<String, SortedMap<String, String>> objects,
    Map<ApiCall, Json> answers,
    Map<ApiCall, String> refusals,
    List<Step> steps) {

  /**
   * Returns the response to a call. If there is no response, this method blocks the change and
   * returns an empty value.
   */
  Json answer(ApiCall call, String subject, ObjectReview review) {
    Json answer = answers.get(call);
    if (answer == null) {
      review.block(subject + " can't be read (" + refusals.getOrDefault(call, "not asked") + ")");
    }
    return answer == null ? Json.Null.NULL : answer;
  }

  /** Returns the facts, updated to reflect a change. */
  ObjectFacts after(ObjectDifference change) {
    var then = new TreeMap<>(objects);
    then.put(change.id(), change.after());
    if (change.removes()) {
      then.remove(change.id());
    }
    return new ObjectFacts(inventory, then, answers, refusals, steps);
  }

  /** Returns the ids of the steps whose operations match the predicate. */
  List<String> steps(Predicate<Operation> wanted) {
    return steps.stream().filter(step -> wanted.test(step.operation())).map(Step::id).toList();
  }
}
