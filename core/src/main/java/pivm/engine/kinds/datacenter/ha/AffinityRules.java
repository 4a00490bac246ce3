package pivm.engine.kinds.datacenter.ha;

import static pivm.engine.kinds.datacenter.ha.AffinityMembers.FIELD;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.collection.GuestMembership;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.kinds.collection.RequestedObjects;
import pivm.engine.model.inventory.HaRule;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.OperationCalls;
import pivm.engine.model.outage.HaConflicts;
import pivm.engine.model.plan.FieldSelection;
import pivm.proxmox.config.WordList;
import pivm.proxmox.json.Json;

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
  public boolean isNamed(String id, DesiredState guests) {
    return guests.guests().stream().anyMatch(guest -> AffinityMembers.rulesOf(guest).contains(id));
  }

  @Override
  public List<String> warnings(
      String id, String field, String value, Supplier<DesiredState> guests) {
    return field.equals(FIELD)
        ? AffinityMembers.staying(id, WordList.split(value), guests.get())
        : List.of();
  }

  @Override
  public List<Finding> contradictions(DesiredState guests, DesiredObjects declared) {
    return AffinityMembers.contradictions(guests, declared);
  }

  @Override
  public SortedMap<String, DesiredObject> complete(
      SortedMap<String, DesiredObject> declared, DesiredState guests, ObjectFacts facts) {
    return AffinityMembers.complete(declared, guests, facts);
  }

  @Override
  public void dropDerived(String id, SortedMap<String, String> values, DesiredState guests) {
    SortedSet<String> others = CollectionField.words(values.get(FIELD));
    others.removeIf(
        service -> AffinityMembers.rulesOf(guests.guest(HaRule.guestOf(service))).contains(id));
    values.put(FIELD, CollectionField.set(others));
  }

  @Override
  public Json.Obj besides(Json.Obj entry, List<ObservedGuest> imported) {
    CollectionField field = HaRows.RULES.field(FIELD);
    SortedSet<String> others = CollectionField.words(field.normal(entry.get(FIELD)));
    imported.stream()
        .filter(guest -> guest.ha() != null)
        .forEach(guest -> others.remove(OperationCalls.serviceId(guest.type(), guest.vmid())));
    return entry.has(FIELD) ? entry.with(FIELD, field.written(CollectionField.set(others))) : entry;
  }

  @Override
  public Map<String, FieldSelection> touchedBy(
      @Nullable DesiredGuest was, DesiredGuest now, DesiredObjects declared) {
    List<String> before = AffinityMembers.rulesOf(was);
    List<String> after =
        now.power() == DesiredGuest.Power.ABSENT ? before : AffinityMembers.rulesOf(now);
    var touched = new TreeMap<String, FieldSelection>();
    Stream.concat(before.stream(), after.stream())
        .filter(
            id -> before.contains(id) != after.contains(id) && declared.objects().containsKey(id))
        .forEach(id -> touched.put(id, FieldSelection.of(List.of(member(now)))));
    return touched;
  }

  private static String member(DesiredGuest guest) {
    return FIELD + "." + AffinityMembers.service(guest);
  }

  @Override
  public List<ManifestChange> keeping(DesiredState leaving, DesiredObjects declared) {
    List<ManifestChange> changes = new ArrayList<>();
    for (DesiredObject entry : declared.objects().values()) {
      SortedSet<String> members = CollectionField.words(entry.value(FIELD));
      List<String> more =
          leaving.guests().stream()
              .filter(guest -> AffinityMembers.rulesOf(guest).contains(entry.id()))
              .map(AffinityMembers::service)
              .toList();
      if (entry.settings().containsKey(FIELD) && members.addAll(more)) {
        changes.add(
            new ManifestChange.SetObject(
                HaRows.RULES.word(),
                entry.id(),
                List.of(FIELD + "=" + CollectionField.set(members))));
      }
    }
    return changes;
  }

  /**
   * A declared rule gets all its guests with one call, so they needn't join it themselves. New
   * guests are placed by the rules as they will be.
   */
  @Override
  public Inventory anticipate(
      DesiredObjects declared,
      DesiredState guests,
      RequestedObjects requested,
      Inventory inventory) {
    var rules = new TreeMap<>(inventory.cluster().haRules());
    Map<String, List<DesiredGuest>> naming = AffinityMembers.naming(guests);
    declared
        .objects()
        .forEach((id, entry) -> {
          FieldSelection asked = requested.asked(id);
          if (rules.containsKey(id) || (!entry.absent() && asked.has("absent"))) {
            HaRule rule = anticipated(rules.get(id), entry, asked);
            var services = new TreeSet<>(rule.services());
            Stream.concat(
                    naming.getOrDefault(id, List.of()).stream().map(AffinityMembers::service),
                    CollectionField.words(entry.value(FIELD)).stream())
                .filter(service -> asked.has(FIELD + "." + service))
                .forEach(services::add);
            rules.put(id, rule.withServices(services));
          }
        });
    return inventory.withCluster(inventory.cluster().withHaRules(rules));
  }

  private static HaRule anticipated(
      @Nullable HaRule present, DesiredObject entry, FieldSelection asked) {
    var fields = new TreeMap<String, String>(present == null ? Map.of() : present.fields());
    entry.settings().keySet().stream()
        .filter(name ->
            present == null
                || asked.has(name)
                || (name.equals("nodes") && !asked.parts(name).isEmpty()))
        .forEach(name -> fields.compute(name, (_, _) -> entry.value(name)));
    if (entry.absent() && asked.has("absent")) {
      fields.put("disable", "1");
    }
    return rule(fields);
  }

  private static HaRule rule(Map<String, String> values) {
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
  public boolean isWithdrawnBy(EntryEdit edit) {
    return edit.path().isEmpty()
        || (edit.path().equals(List.of("ha")) && !(edit.value() instanceof Json.Obj));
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
        review.after().addAll(facts.steps(vmid, Operation.SetHa.class::isInstance));
      }
    }
    if (change.written().containsKey("nodes")) {
      rule.nodes().keySet().stream()
          .filter(node -> inventory.node(node) == null)
          .forEach(node -> review.block("there is no node " + node));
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

  @Override
  public GuestMembership membership() {
    return new AffinityMembers();
  }
}
