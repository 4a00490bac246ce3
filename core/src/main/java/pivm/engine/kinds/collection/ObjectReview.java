package pivm.engine.kinds.collection;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.plan.ChangeAction;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/**
 * The findings from reviewing a change to an object.
 *
 * @param obstacles the reasons why the change must not be made
 * @param risks the consequences that a person has to approve
 * @param after the steps that must be done first
 */
public record ObjectReview(
    List<String> obstacles, List<ObjectOperation.Risk> risks, SortedSet<String> after) {

  /** Returns the API calls that must be made before a change can be reviewed. */
  public static List<ApiCall> reads(
      ClusterCollection row, ObjectDifference change, Inventory inventory) {
    List<ApiCall> calls = new ArrayList<>(row.rules().reads(change, inventory));
    if (change.removes()) {
      referring(row).forEach(other -> calls.add(other.listing()));
    }
    return calls;
  }

  private static List<ClusterCollection> referring(ClusterCollection row) {
    return ClusterCollections.ALL.stream()
        .filter(other -> other.references.containsValue(row))
        .toList();
  }

  /** Checks a change against the collection's row and rules. */
  public static ObjectReview of(ClusterCollection row, ObjectDifference change, ObjectFacts facts) {
    var review = new ObjectReview(new ArrayList<>(), new ArrayList<>(), new TreeSet<>());
    if (change.removes()) {
      referring(row).forEach(other -> review.references(row, change.id(), other, facts));
    } else {
      review.fields(row, change);
    }
    row.rules().review(change, facts, review);
    return review;
  }

  void block(String reason) {
    obstacles.add(reason);
  }

  void risk(String effect, String affected) {
    risks.add(new ObjectOperation.Risk(effect, affected));
  }

  /**
   * Makes the change wait for the steps that resolve an obstacle; if there are no such steps,
   * blocks the change.
   */
  void blockUnless(List<String> steps, String reason) {
    after.addAll(steps);
    if (steps.isEmpty()) {
      block(reason);
    }
  }

  private void fields(ClusterCollection row, ObjectDifference change) {
    SortedMap<String, String> values = change.after();
    ObjectType type = row.type(values);
    SortedMap<String, String> problems =
        EntryCheck.problems(row, change.id(), change.written(), change.before());
    boolean created = change.action() == ChangeAction.CREATE;
    if (created && !row.allowsNew(change.id())) {
      block(
          "Proxmox doesn't accept this id for a new "
              + row.kind().noun()
              + "; use a letter followed by letters, digits or dashes");
    }
    for (CollectionField field : row.fields().values()) {
      String name = field.name();
      if (created
          && !change.written().containsKey(name)
          && (field.needed() || (type != null && type.needed().contains(name)))) {
        block("it doesn't exist, and creating it requires the field " + name);
      } else if (problems.containsKey(name)) {
        block(name + " " + problems.get(name));
      } else if (field.requires() != null
          && values.containsKey(name)
          && !values.containsKey(field.requires())
          && (change.written().containsKey(name) || change.changes(field.requires()))) {
        block(
            "Proxmox only accepts "
                + name
                + " together with "
                + field.requires()
                + "; declare that field too");
      } else if (change.changes(name)
          && (field.fixed() || (type != null && type.fixed().contains(name)))) {
        block(
            name
                + " is "
                + change.before().getOrDefault(name, "not set")
                + " and can't be changed in Proxmox; keep this value, or declare a new "
                + row.kind().noun());
      } else if (change.written().containsKey(name) && row.onlyRoot.contains(name)) {
        block(
            "only root@pam may set "
                + name
                + ", so PIVM can't set it; remove it from the entry, or set it as root on a node");
      }
    }
  }

  private void references(
      ClusterCollection row, String id, ClusterCollection other, ObjectFacts facts) {
    for (Json.Obj user :
        facts.answer(other.listing(), "the " + other.kind().noun() + "s", this).objects()) {
      other.references.forEach((field, target) -> {
        if (target.equals(row) && id.equals(user.text(field))) {
          blockUnless(
              facts.steps(one ->
                  one instanceof ObjectOperation write
                      && write.subject().equals(other.subject(other.id(user)))
                      && (write.action() == ChangeAction.DESTROY
                          || write.values().containsKey(field))),
              other.subject(other.id(user)) + " uses it");
        }
      });
    }
  }
}
