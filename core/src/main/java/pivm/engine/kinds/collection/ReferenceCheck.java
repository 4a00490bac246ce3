package pivm.engine.kinds.collection;

import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.plan.ChangeAction;
import pivm.proxmox.ProxmoxException;

/**
 * Blocks a change that would leave an object naming a node or an object that doesn't exist. Proxmox
 * accepts many of these.
 */
record ReferenceCheck(ClusterCollection row, ObjectFacts facts, ObjectReview review) {
  void check(ObjectDifference change) {
    for (ClusterCollection other : facts.reader().rows()) {
      try {
        if (change.removes() && other.refersTo(row)) {
          users(change.id(), other);
        } else if (!change.removes() && row.refersTo(other)) {
          targets(change, other);
        }
      } catch (ProxmoxException refused) {
        review.unread("the " + other.kind().plural(), ObjectReader.reason(refused));
      }
    }
    nodes(change).stream()
        .filter(node -> facts.inventory().node(node) == null)
        .forEach(node -> review.block("there is no node " + node));
  }

  private Set<String> nodes(ObjectDifference change) {
    var nodes = new TreeSet<String>();
    if (row.scope() instanceof ObjectScope.EachNode && change.action() == ChangeAction.CREATE) {
      nodes.add(row.owner(change.id()));
    }
    Setting.values(change.written())
        .forEach((name, value) -> {
          String format = row.field(name).constraint().format();
          if ("pve-node".equals(format) || "pve-node-list".equals(format)) {
            nodes.addAll(CollectionField.words(value));
          }
        });
    return nodes;
  }

  /** An object that PIVM isn't allowed to see may exist. */
  private void targets(ObjectDifference change, ClusterCollection other) {
    for (String id : row.uses(other, change.id(), Setting.values(change.written()))) {
      if (!facts.objects(other).containsKey(id)
          && other.toSee(id).holds(facts.inventory().rights())) {
        review.block(
            facts.reader().object(other, id) == null
                ? other.notCreated(id)
                : "it needs " + other.subject(id) + ", which this plan removes");
      }
    }
  }

  private void users(String id, ClusterCollection other) {
    FoundObjects users =
        other.isUnder(row)
            ? new FoundObjects(facts.reader().objects(other, id), new TreeMap<>())
            : facts.reader().objects(other);
    users.unread().values().forEach(review::unread);
    if (!other.isUnder(row) && !other.toSee().holds(facts.inventory().rights())) {
      review.unread("the " + other.kind().plural(), other.hidden().reason());
    }
    users
        .values(other)
        .forEach((user, fields) -> {
          if (other.uses(row, user, fields).contains(id)) {
            review.blockUnless(
                facts.steps(one ->
                    one instanceof ObjectOperation write
                        && write.kind().equals(other.kind())
                        && write.id().equals(user)
                        && (write.action() == ChangeAction.DESTROY
                            || !other.uses(row, user, write.fields(fields)).contains(id))),
                other.subject(user) + " uses it");
          }
        });
  }
}
