package pivm.engine.kinds.collection;

import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.reference.Link;
import pivm.proxmox.ProxmoxException;

/**
 * Judges a change by the collections' {@link Link}s. Proxmox accepts many names of objects that
 * don't exist.
 */
record ReferenceCheck(ClusterCollection row, ObjectFacts facts, ObjectReview review) {
  void check(ObjectDifference change) {
    for (ClusterCollection other : facts.reader().rows()) {
      try {
        if (change.removes()) {
          other.links().stream()
              .filter(
                  link -> link.kind().equals(row.word()) && (link.orders() || link.endsByItself()))
              .forEach(link -> removal(change.id(), other, link));
        } else {
          written(change, other.word()).forEach(id -> require(other, id));
        }
      } catch (ProxmoxException refused) {
        review.unread("the " + other.kind().plural(), ObjectReader.reason(refused));
      }
    }
    written(change, Address.NODES).stream()
        .filter(node -> facts.inventory().node(node) == null)
        .forEach(node -> review.block("there is no node " + node));
  }

  /** An existing object can still be changed once it has outlived what its id names. */
  private Set<String> written(ObjectDifference change, String kind) {
    var names = new TreeSet<String>();
    for (Link link : row.links()) {
      if (link.kind().equals(kind)
          && link.required()
          && (change.action() == ChangeAction.CREATE
              || !link.field().equals(Link.ID)
              || link.onRemoval() != Link.OnRemoval.WARNS)) {
        names.addAll(link.names().in(change.id(), Setting.values(change.written())));
      }
    }
    return names;
  }

  /** An object that PIVM isn't allowed to see may exist. */
  private void require(ClusterCollection other, String id) {
    if (other.toSee(id).holds(facts.inventory().rights())
        && !facts.objects(other).containsKey(id)) {
      review.block(
          facts.reader().values(other).containsKey(id)
              ? "it needs " + other.subject(id) + ", which this plan removes"
              : other.notCreated(id) + NearestName.hint(id, facts.objects(other).keySet()));
    }
  }

  private void removal(String id, ClusterCollection other, Link link) {
    if (link.onRemoval() == Link.OnRemoval.BLOCKS) {
      if (!other.equals(row)) {
        presentUsers(id, other, link);
      }
      // A new user of a required object is blocked itself.
      if (other.equals(row) || !link.required()) {
        facts
            .naming(other, link, id)
            .forEach(user -> review.block(other.subject(user) + " uses it"));
      }
      return;
    }
    review.waitFor(facts.stepsNaming(other, link, id));
    if (link.onRemoval() != Link.OnRemoval.TAKES_ALONG || !link.required()) {
      return;
    }
    if (other.toSee().holds(facts.inventory().rights())) {
      facts.naming(other, link, id).forEach(user -> review.risk("delete {}", other.subject(user)));
    } else {
      review.risk("delete {}", "any " + other.kind().plural() + " that it has");
    }
  }

  /** Lets a removal wait for the steps that give the object up, and blocks it if there are none. */
  private void presentUsers(String id, ClusterCollection other, Link link) {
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
          if (link.names().in(user, fields).contains(id)) {
            review.blockUnless(
                facts.writes(
                    other,
                    write ->
                        write.id().equals(user)
                            && (write.action() == ChangeAction.DESTROY
                                || !other.uses(row, user, write.fields(fields)).contains(id))),
                other.subject(user) + " uses it");
          }
        });
  }
}
