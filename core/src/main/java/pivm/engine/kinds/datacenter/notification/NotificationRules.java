package pivm.engine.kinds.datacenter.notification;

import java.util.List;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.plan.ChangeAction;
import pivm.proxmox.json.Json;

/**
 * The rules shared by targets and matchers, which have one namespace and one built-in object each.
 */
abstract class NotificationRules implements CollectionRules {
  private static final String STAYS =
      "Proxmox never removes this built-in object; declare it, with \"disable\": true to turn it off";

  private final String builtIn;

  NotificationRules(String builtIn) {
    this.builtIn = builtIn;
  }

  /** An edited built-in object has another origin, and is imported. */
  @Override
  public boolean isBuiltIn(String id, Json.Obj seen) {
    return "builtin".equals(seen.text("origin"));
  }

  @Override
  public List<String> faults(DesiredObject entry) {
    return entry.absent() && entry.id().equals(builtIn) ? List.of(STAYS) : List.of();
  }

  /**
   * @param other the family's other collection
   */
  final void checkName(
      ObjectDifference change, ClusterCollection other, ObjectFacts facts, ObjectReview review) {
    String id = change.id();
    if (change.removes() && id.equals(builtIn)) {
      review.block(STAYS);
    } else if (change.action() == ChangeAction.CREATE
        && other.toSee().holds(facts.inventory().rights())
        && (facts.objects(other).containsKey(id) || facts.reader().object(other, id) != null)) {
      review.block(other.subject(id) + " has the same name, which Proxmox refuses; choose another");
    }
  }
}
