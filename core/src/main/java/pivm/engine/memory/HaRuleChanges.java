package pivm.engine.memory;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.ObjectRunChanges;
import pivm.engine.kinds.datacenter.ha.HaRows;
import pivm.engine.model.inventory.HaRule;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.OperationCalls;
import pivm.engine.model.plan.FieldChange;
import pivm.proxmox.json.Json;

/**
 * The changes that guests' steps make to HA rules: a guest joins one, or Proxmox takes a guest that
 * leaves HA out of its rules and deletes those that are then empty. They are undone like the rules'
 * own changes.
 */
public final class HaRuleChanges {
  private static final String RECORD = "/rules";
  private static final String MEMBERS = "resources";

  /**
   * @param fields as one of the steps found them
   * @param before whether each guest that joined or left was a member at first
   * @param after whether it was one in the end
   */
  private record Rule(
      Map<String, String> fields, Map<String, Boolean> before, Map<String, Boolean> after) {}

  private final SortedMap<String, Rule> rules = new TreeMap<>();

  /** The rules with a step that may have had no effect. */
  private final Set<String> uncertain = new HashSet<>();

  HaRuleChanges() {}

  public static boolean isMadeBy(Operation operation) {
    return operation instanceof Operation.RemoveHa || operation instanceof Operation.JoinHaRule;
  }

  /**
   * Returns the record of the rules that a step is about to change, with paths such as {@code
   * pin.nodes}.
   */
  public static JournalRecord before(String step, List<Json.Obj> rules, Instant now) {
    List<FieldChange> fields = new ArrayList<>();
    for (Json.Obj rule : rules) {
      HaRows.RULES
          .values(rule)
          .forEach((name, value) ->
              fields.add(new FieldChange(rule.text("rule") + "." + name, value, null)));
    }
    return new JournalRecord.Changing(now, step + RECORD, fields);
  }

  /**
   * @param recorded the fields in a run's records, by step
   * @return false if the step's rules weren't recorded
   */
  boolean add(
      String step, Operation.Call call, Map<String, List<FieldChange>> recorded, boolean done) {
    String service = OperationCalls.serviceId(call.type(), call.vmid());
    for (FieldChange field : recorded.getOrDefault(step + RECORD, List.of())) {
      String[] path = field.path().split("\\.", 2);
      Rule rule =
          rules.computeIfAbsent(
              path[0], _ -> new Rule(new TreeMap<>(), new TreeMap<>(), new TreeMap<>()));
      rule.fields().putIfAbsent(path[1], Objects.requireNonNull(field.from()));
      if (path[1].equals(MEMBERS)) {
        rule.before().putIfAbsent(service, CollectionField.words(field.from()).contains(service));
        rule.after().put(service, call instanceof Operation.JoinHaRule);
        if (!done) {
          uncertain.add(path[0]);
        }
      }
    }
    return recorded.containsKey(step + RECORD);
  }

  /**
   * Merges the changes with those of the rules' own steps, which run first.
   *
   * @param gone the VMIDs of the destroyed guests, which can't return to a rule
   */
  void mergeInto(SortedMap<String, ObjectRunChanges> objects, IntPredicate gone) {
    rules.forEach((id, rule) ->
        objects.compute(
            HaRows.RULES.subject(id),
            (_, own) -> {
              List<FieldChange> fields =
                  merged(id, rule, own == null ? List.of() : own.fields(), gone);
              return fields.isEmpty()
                  ? null
                  : new ObjectRunChanges(
                      HaRows.RULES,
                      id,
                      fields,
                      uncertain.contains(id) || (own != null && own.failed()));
            }));
  }

  private static List<FieldChange> merged(
      String id, Rule rule, List<FieldChange> own, IntPredicate gone) {
    var before = new TreeMap<>(rule.fields());
    before.put("id", id);
    var after = new TreeMap<>(before);
    for (FieldChange field : own) {
      before.compute(field.path(), (_, _) -> field.from());
      after.compute(field.path(), (_, _) -> field.to());
    }
    setMembers(before, rule.before(), gone);
    setMembers(after, rule.after(), gone);
    return Stream.concat(before.keySet().stream(), after.keySet().stream())
        .distinct()
        .filter(name -> !Objects.equals(before.get(name), after.get(name)))
        .map(name -> new FieldChange(name, before.get(name), after.get(name)))
        .toList();
  }

  /** A rule without guests doesn't exist, so it has no fields. */
  private static void setMembers(
      Map<String, String> fields, Map<String, Boolean> changed, IntPredicate gone) {
    SortedSet<String> members = CollectionField.words(fields.get(MEMBERS));
    members.addAll(changed.keySet());
    members.removeIf(one -> !changed.getOrDefault(one, true) || gone.test(HaRule.guestOf(one)));
    fields.put(MEMBERS, CollectionField.set(members));
    if (members.isEmpty() || !fields.containsKey("id")) {
      fields.clear();
    }
  }
}
