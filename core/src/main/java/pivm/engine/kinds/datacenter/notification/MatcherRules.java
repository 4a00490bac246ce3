package pivm.engine.kinds.datacenter.notification;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.plan.ChangeAction;

/** Finds matchers that can never match, and changes after which errors reach no target. */
final class MatcherRules extends NotificationRules {
  MatcherRules() {
    super("default-matcher");
  }

  @Override
  public List<String> faults(DesiredObject entry) {
    String wrongId = entry.absent() ? null : NotificationRows.MATCHERS.newIdProblem(entry.id());
    return wrongId == null
        ? super.faults(entry)
        : List.of("Proxmox doesn't accept this id; " + wrongId);
  }

  @Override
  public Map<String, String> problems(String id, Map<String, String> values) {
    String rules = values.getOrDefault("match-severity", "");
    SortedSet<String> named = CollectionField.words(rules);
    boolean possible =
        named.isEmpty()
            || "any".equals(values.get("mode"))
            || named.stream()
                .anyMatch(one ->
                    rules.lines().allMatch(rule -> CollectionField.words(rule).contains(one)));
    return possible
        ? Map.of()
        : Map.of(
            "match-severity",
            "never matches, because each item is a rule and all rules must match; write \""
                + CollectionField.set(named)
                + "\" as one item, or set mode to any");
  }

  /** A plan enables targets before it changes matchers, and disables them afterwards. */
  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    ClusterCollection row = NotificationRows.TARGETS;
    checkName(change, row, facts, review);
    if (change.action() == ChangeAction.CREATE) {
      return;
    }
    Set<String> targets = ErrorRoutes.enabled(facts.reader().values(row));
    var recipients = new MailRecipients(facts);
    review.waitFor(recipients.awaited(facts.objects(row).values()));
    var before = new ErrorRoutes(List.of(change.before()), targets);

    // A target without recipients is no replacement, but keeping one makes nothing worse.
    targets.retainAll(CollectionField.words(change.before().get("target")));
    targets.addAll(recipients.delivering(facts.reader().values(row)));
    Set<String> later = recipients.delivering(facts.objects(row));
    review.waitFor(
        facts.writes(row, write -> later.contains(write.id()) && !targets.contains(write.id())));
    targets.addAll(later);
    var matchers = new TreeMap<>(facts.objects());
    matchers.put(change.id(), change.after());
    before.review(new ErrorRoutes(matchers.values(), targets), facts, review);
  }
}
