package pivm.engine.kinds.datacenter.ha;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.collection.Membership;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.RequestedObjects;
import pivm.engine.model.inventory.HaRule;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.HighAvailability;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.OperationCalls;
import pivm.engine.model.outage.HaConflicts;
import pivm.engine.model.plan.FieldSelection;
import pivm.proxmox.json.Json;

/** Combines the guests in an HA rule's entry with those that name the rule in {@code ha.rules}. */
public final class AffinityMembers extends Membership {
  static final String FIELD = "resources";

  AffinityMembers() {
    super(List.of("ha", "rules"), FIELD);
  }

  @Override
  protected String member(DesiredGuest guest) {
    return service(guest);
  }

  @Override
  public int fewest(Map<String, String> rule) {
    return rule.containsKey("affinity") && !rule.containsKey("nodes") ? 2 : 1;
  }

  /** A guest joins a rule with a step of its own, unless the rule's entry is planned too. */
  @Override
  public boolean isPlannedWith(DesiredState guests) {
    return false;
  }

  @Override
  public Map<String, FieldSelection> requested(
      @Nullable DesiredGuest was, DesiredGuest now, DesiredObjects declared) {
    Map<String, FieldSelection> rules = super.requested(was, now, declared);
    rules.keySet().retainAll(declared.objects().keySet());
    return rules;
  }

  @Override
  public List<String> named(DesiredGuest guest) {
    return rulesOf(guest);
  }

  /** If the entry takes its guest out of HA, the undo of the guest has reverted that first. */
  @Override
  protected @Nullable EntryEdit edit(DesiredGuest guest, List<String> ids) {
    return guest.ha() == null
            || (guest.ignored().contains("ha") && !rulesOf(guest).containsAll(ids))
        ? null
        : new EntryEdit(guest.vmid(), fields().getFirst(), Json.texts(ids));
  }

  static String service(DesiredGuest guest) {
    return OperationCalls.serviceId(guest.type(), guest.vmid());
  }

  /**
   * Returns the rules that an entry names; none if there is no entry, or if it removes its guest.
   */
  static List<String> rulesOf(@Nullable DesiredGuest guest) {
    return guest == null || isAbsent(guest) || guest.ha() == null ? List.of() : guest.ha().rules();
  }

  private static boolean isAbsent(@Nullable DesiredGuest guest) {
    return guest != null && guest.power() == DesiredGuest.Power.ABSENT;
  }

  /** Returns the entries that name each rule, including those that remove their guests. */
  private static Map<String, List<DesiredGuest>> byRule(DesiredState guests) {
    var named = new TreeMap<String, List<DesiredGuest>>();
    for (DesiredGuest guest : guests.guests()) {
      if (guest.ha() != null) {
        guest
            .ha()
            .rules()
            .forEach(id -> named.computeIfAbsent(id, _ -> new ArrayList<>()).add(guest));
      }
    }
    return named;
  }

  /** A guest joins a rule that has no entry with a step of its own. */
  static SortedMap<String, DesiredObject> complete(
      SortedMap<String, DesiredObject> declared, DesiredState guests, ObjectFacts facts) {
    Map<String, List<DesiredGuest>> named = byRule(guests);
    var rules = new TreeMap<String, DesiredObject>();
    declared.forEach((id, entry) ->
        rules.compute(
            id,
            (_, _) ->
                entry.absent()
                    ? entry
                    : complete(entry, named.getOrDefault(id, List.of()), guests, facts)));
    named.forEach((id, members) -> {
      if (facts.objects().containsKey(id)) {
        rules.putIfAbsent(
            id, new DesiredObject(members.getFirst().place(), id, false, new TreeMap<>()));
      }
    });
    return rules;
  }

  /**
   * Proxmox itself takes a guest out of its rules when the guest is destroyed or leaves HA.
   *
   * @return null if the rule is gone with its guests
   */
  private static @Nullable DesiredObject complete(
      DesiredObject entry, List<DesiredGuest> named, DesiredState guests, ObjectFacts facts) {
    Map<String, String> seen = facts.objects().getOrDefault(entry.id(), new TreeMap<>());
    Set<String> present = CollectionField.words(seen.get(FIELD));
    SortedSet<String> members =
        CollectionField.words(
            entry.settings().containsKey(FIELD) ? entry.value(FIELD) : seen.get(FIELD));
    named.stream()
        .filter(guest ->
            !guest.ignored().contains("ha")
                || present.contains(service(guest))
                || facts.inventory().guest(guest.vmid()) == null)
        .forEach(guest -> members.add(service(guest)));
    boolean lost = members.removeIf(service -> isAbsent(guests.guest(HaRule.guestOf(service))));
    var leaving = new TreeSet<String>();
    for (String service : present) {
      DesiredGuest guest = guests.guest(HaRule.guestOf(service));
      if (guest != null
          && facts.inventory().guest(guest.vmid()) != null
          && (isAbsent(guest) || HighAvailability.NONE.equals(guest.ha()))) {
        leaving.add(service);
      }
    }
    members.addAll(leaving);
    if (members.size() == 1 && present.containsAll(members) && !seen.containsKey("nodes")) {
      // Proxmox refuses a rule with one guest, but an undo gets there as the others leave HA.
      members.addAll(present.stream().filter(service -> leavesHa(service, facts)).toList());
    }
    if ("negative".equals(seen.get("affinity"))
        && !seen.containsKey("nodes")
        && !present.containsAll(members)
        && members.size() > facts.inventory().nodes().size()) {
      // There are too few nodes to keep both the old and the new guests apart.
      members.removeAll(leaving);
    }
    if (seen.isEmpty()
        && lost
        && members.size()
            < (entry.value("affinity") == null || entry.value("nodes") != null ? 1 : 2)) {
      return null;
    }
    return entry.with(
        FIELD, members.isEmpty() ? new Setting.Unset() : Setting.of(CollectionField.set(members)));
  }

  private static boolean leavesHa(String service, ObjectFacts facts) {
    return !facts.steps(HaRule.guestOf(service), Operation.RemoveHa.class::isInstance).isEmpty();
  }

  @Override
  public List<Finding> contradictions(DesiredState guests, DesiredObjects declared) {
    List<Finding> found = new ArrayList<>();
    Map<String, List<DesiredGuest>> named = byRule(guests);
    var rules = new TreeMap<String, HaRule>();
    for (DesiredObject entry : declared.objects().values()) {
      SortedSet<String> members = CollectionField.words(entry.value(FIELD));
      members.removeIf(service -> isAbsent(guests.guest(HaRule.guestOf(service))));
      for (String service : members) {
        DesiredGuest guest = guests.guest(HaRule.guestOf(service));
        if (guest != null && !service.equals(service(guest))) {
          found.add(
              error(
                  entry,
                  "resources has "
                      + service
                      + ", but that is "
                      + guest.subject()
                      + "; write "
                      + service(guest)));
        } else if (guest != null && HighAvailability.NONE.equals(guest.ha())) {
          found.add(
              error(
                  entry,
                  "resources has "
                      + service
                      + ", but the entry at "
                      + guest.place()
                      + " takes that guest out of HA; remove it from the rule"));
        }
      }
      for (DesiredGuest guest : named.getOrDefault(entry.id(), List.of())) {
        if (!isAbsent(guest) && entry.absent()) {
          found.add(
              error(
                  entry,
                  "it is absent, but "
                      + guest.subject()
                      + " at "
                      + guest.place()
                      + " has it in ha.rules; remove it there: "
                      + leaving(guest, declared)));
        } else if (!isAbsent(guest)) {
          members.add(service(guest));
        }
      }
      String type = entry.value("type");
      if (type != null && (entry.value("nodes") != null || entry.value("affinity") != null)) {
        rules.put(entry.id(), HaRule.of(type, entry::value).withServices(members));
      }
    }
    var conflicts = HaConflicts.between(rules);
    rules.keySet().retainAll(conflicts.keySet());
    conflicts.forEach((id, conflict) ->
        found.add(
            error(
                Objects.requireNonNull(declared.objects().get(id)),
                conflict + shared(id, rules, guests, declared))));
    return found;
  }

  private static Finding error(DesiredObject entry, String message) {
    return Finding.error(entry.place(), HaRows.RULES.subject(entry.id()), message);
  }

  /** Returns the command that takes all absent rules out of a guest's entry. */
  private String leaving(DesiredGuest guest, DesiredObjects declared) {
    return leaving(
        guest,
        declared.objects().values().stream()
            .filter(DesiredObject::absent)
            .map(DesiredObject::id)
            .toList());
  }

  /** Names the guests that a rule shares with conflicting rules, and the entries that say so. */
  private static String shared(
      String id,
      SortedMap<String, HaRule> conflicting,
      DesiredState guests,
      DesiredObjects declared) {
    var text = new StringBuilder();

    for (String service : Objects.requireNonNull(conflicting.get(id)).services()) {
      List<String> sources =
          conflicting.entrySet().stream()
              .filter(rule -> rule.getValue().services().contains(service))
              .map(rule ->
                  source(
                      service,
                      Objects.requireNonNull(declared.objects().get(rule.getKey())),
                      guests))
              .toList();
      if (sources.size() > 1) {
        text.append("; ").append(service).append(" is ").append(String.join(", and ", sources));
      }
    }
    return text.toString();
  }

  private static String source(String service, DesiredObject rule, DesiredState guests) {
    List<String> places = new ArrayList<>();
    if (CollectionField.words(rule.value(FIELD)).contains(service)) {
      places.add("resources at " + rule.place());
    }
    DesiredGuest guest = guests.guest(HaRule.guestOf(service));
    if (guest != null && rulesOf(guest).contains(rule.id())) {
      places.add("its ha.rules at " + guest.place());
    }
    return "in " + rule.id() + " through " + String.join(" and ", places);
  }

  /** Returns the inventory with only the memberships that the rules' entries leave to guests. */
  public static Inventory undeclared(Inventory inventory, DesiredObjects declared) {
    var rules = new TreeMap<>(inventory.cluster().haRules());
    for (DesiredObject entry : declared.objects().values()) {
      HaRule rule = rules.remove(entry.id());
      if (rule != null && !entry.absent()) {
        var services = new TreeSet<>(rule.services());
        services.removeAll(CollectionField.words(entry.value(FIELD)));
        rules.put(entry.id(), rule.withServices(services));
      }
    }
    return inventory.withCluster(inventory.cluster().withHaRules(rules));
  }

  /** Names the rules that keep a guest although its entry no longer names them. */
  public static List<String> stillIn(
      @Nullable DesiredGuest was, DesiredGuest now, DesiredObjects declared) {
    List<String> notes = new ArrayList<>();
    for (String id : rulesOf(was)) {
      DesiredObject rule = declared.objects().get(id);
      boolean leaves =
          rule != null
              && (rule.absent()
                  || (rule.settings().containsKey(FIELD)
                      && !CollectionField.words(rule.value(FIELD)).contains(service(now))));
      if (!leaves && !rulesOf(now).contains(id)) {
        notes.add(
            "this doesn't take "
                + now.subject()
                + " out of the HA rule "
                + id
                + "; to do that, list the guests that stay: pivm ha-rule set "
                + id
                + " resources=GUESTS");
      }
    }
    return notes;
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
    Map<String, List<DesiredGuest>> naming = byRule(guests);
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
    return AffinityRules.rule(fields);
  }

  /** Returns an imported entry without the guests that are imported with it, and so name it. */
  public static Json.Obj besides(Json.Obj entry, List<ObservedGuest> imported) {
    CollectionField field = HaRows.RULES.field(FIELD);
    SortedSet<String> others = CollectionField.words(field.normal(entry.get(FIELD)));
    imported.stream()
        .filter(guest -> guest.ha() != null)
        .forEach(guest -> others.remove(OperationCalls.serviceId(guest.type(), guest.vmid())));
    return entry.has(FIELD) ? entry.with(FIELD, field.written(CollectionField.set(others))) : entry;
  }
}
