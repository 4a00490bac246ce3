package pivm.engine.kinds.datacenter.ha;

import static pivm.engine.kinds.datacenter.ha.AffinityMembers.FIELD;

import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.inventory.HaRule;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.OperationCalls;
import pivm.engine.model.outage.HaConflicts;

/**
 * Blocks the HA rules that Proxmox would refuse. The moves that a rule causes are reported as
 * consequences of the plan.
 */
final class AffinityRules implements CollectionRules {
  @Override
  public Map<String, String> problems(String id, Map<String, String> values) {
    return rule(values).negative() && values.getOrDefault("nodes", "").contains(":")
        ? Map.of(
            "nodes", "has priorities, but the guests avoid these nodes; write only their names")
        : Map.of();
  }

  @Override
  public SortedMap<String, DesiredObject> complete(
      SortedMap<String, DesiredObject> declared, DesiredState guests, ObjectFacts facts) {
    return AffinityMembers.complete(declared, guests, facts);
  }

  static HaRule rule(Map<String, String> values) {
    return HaRule.of(values.getOrDefault("type", ""), values::get);
  }

  @Override
  public boolean makesRoom(ObjectDifference change) {
    HaRule after = rule(change.after());
    return !after.enabled() || rule(change.before()).services().containsAll(after.services());
  }

  @Override
  public boolean waitsForRoom() {
    return true;
  }

  @Override
  public Map<String, String> ignored(ObjectFacts facts) {
    SortedMap<String, String> reasons =
        HaConflicts.of(rules(facts), facts.inventory().nodes().size());
    // A rule that has lost all guests but one has nothing left to keep together or apart.
    rules(facts)
        .forEach((id, rule) -> {
          if (rule.nodes().isEmpty() && rule.services().size() == 1) {
            reasons.remove(id);
          }
        });
    reasons.replaceAll(
        (_, reason) -> "HA ignores it: " + reason + "; change, disable or remove it");
    return reasons;
  }

  private static SortedMap<String, HaRule> rules(ObjectFacts facts) {
    var rules = new TreeMap<String, HaRule>();
    facts.objects().forEach((id, values) -> rules.put(id, rule(values)));
    return rules;
  }

  @Override
  public boolean precedes(ObjectDifference change, Operation other, Inventory inventory) {
    return (other instanceof Operation.RemoveHa || other instanceof Operation.Destroy)
        && rule(change.before()).services().stream()
            .anyMatch(service -> HaRule.guestOf(service) == other.vmid());
  }

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    if (change.removes()) {
      return;
    }
    HaRule rule = rule(change.after());
    Inventory inventory = facts.inventory();
    if (rule.services().isEmpty()) {
      review.block(
          "it would have no guests; list some in resources, name it in a guest's ha.rules, or remove it: pivm ha-rule remove "
              + change.id());
      return;
    }
    Set<String> present = rule(change.before()).services();
    for (String service : rule.services()) {
      int vmid = HaRule.guestOf(service);
      if (inventory.guest(vmid) == null && !inventory.wouldShow(vmid)) {
        if (rule.enabled() && !change.written().keySet().equals(Set.of("comment"))) {
          review.risk("perhaps let HA move {}, which PIVM can't see", service);
        }
      } else if (change.written().containsKey(FIELD)) {
        member(
            service,
            present.contains(service) ? inventory.guest(vmid) : facts.guest(vmid),
            facts,
            review);
      }
      if (!present.contains(service)) {
        review.waitFor(facts.steps(vmid, Operation.SetHa.class::isInstance));
      }
    }

    SortedMap<String, HaRule> rules = rules(facts);
    rules.put(change.id(), rule);
    String conflict = HaConflicts.of(rules, inventory.nodes().size()).get(change.id());
    if (conflict != null) {
      review.block(
          conflict
              + (HaConflicts.between(rules).containsKey(change.id())
                  ? "; Proxmox checks each change on its own, so change or disable one of them first"
                  : ""));
    }
  }

  private static void member(
      String service, @Nullable ObservedGuest guest, ObjectFacts facts, ObjectReview review) {
    if (guest == null) {
      review.block("there is no guest " + service + "; create it, or remove it from the rule");
    } else if (!OperationCalls.serviceId(guest.type(), guest.vmid()).equals(service)) {
      review.block(
          service
              + " has the wrong type; write "
              + OperationCalls.serviceId(guest.type(), guest.vmid()));
    } else if (guest.ha() == null) {
      review.block(
          "HA doesn't manage "
              + service
              + "; add it with: "
              + (facts.isUndeclared(guest.vmid()) ? "pivm import " + guest.vmid() + ", then " : "")
              + "pivm guest set "
              + guest.vmid()
              + " ha.state="
              + (guest.running() ? "started" : "stopped"));
    }
  }
}
