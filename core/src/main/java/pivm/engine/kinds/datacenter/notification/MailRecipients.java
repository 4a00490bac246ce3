package pivm.engine.kinds.datacenter.notification;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.kinds.datacenter.access.AccessRows;
import pivm.engine.model.manifest.Setting;

/**
 * Proxmox silently skips a recipient that is no user, or has no mail address (proxmox-notify,
 * endpoints/common/mail.rs).
 */
public record MailRecipients(ObjectFacts facts) {
  private static final String USERS = "mailto-user";
  private static final String ADDRESS = "email";

  /** A user that PIVM isn't allowed to see may have an address. */
  private boolean hasAddress(String user) {
    return !AccessRows.USERS.toSee().holds(facts.inventory().rights())
        || facts.objects(AccessRows.USERS).getOrDefault(user, new TreeMap<>()).containsKey(ADDRESS);
  }

  List<String> skipped(Map<String, String> target) {
    return users(target).filter(user -> !hasAddress(user)).toList();
  }

  /** Returns the enabled targets that reach somebody. */
  Set<String> delivering(Map<String, SortedMap<String, String>> targets) {
    return delivering(targets, this::hasAddress);
  }

  private static Set<String> delivering(
      Map<String, SortedMap<String, String>> targets, Predicate<String> hasAddress) {
    Set<String> ids = ErrorRoutes.enabled(targets);
    targets.forEach((id, target) -> {
      if (target.containsKey(USERS)
          && !target.containsKey("mailto")
          && users(target).noneMatch(hasAddress)) {
        ids.remove(id);
      }
    });
    return ids;
  }

  private static Stream<String> users(Map<String, String> target) {
    return target.getOrDefault(USERS, "").lines();
  }

  /** Checks a change that may take a user's mail address away. */
  public void review(ObjectDifference user, ObjectReview review) {
    if (!facts.isPlanned()
        || !user.before().containsKey(ADDRESS)
        || user.after().containsKey(ADDRESS)
        || !NotificationRows.TARGETS.toSee().holds(facts.inventory().rights())) {
      return;
    }
    var targets = facts.objects(NotificationRows.TARGETS);
    var matchers = facts.objects(NotificationRows.MATCHERS).values();
    new ErrorRoutes(matchers, delivering(targets))
        .review(
            new ErrorRoutes(
                matchers, delivering(targets, one -> !one.equals(user.id()) && hasAddress(one))),
            facts,
            review);
    targets.forEach((id, target) -> {
      if (user.removes() && users(target).anyMatch(user.id()::equals)) {
        review.risk("take a recipient from {}", NotificationRows.TARGETS.subject(id));
      }
    });
  }

  /** Returns the steps that give the targets' users their addresses. */
  List<String> awaited(Collection<SortedMap<String, String>> targets) {
    return facts.writes(
        AccessRows.USERS,
        write ->
            write.values().get(ADDRESS) instanceof Setting.Value
                && targets.stream().flatMap(MailRecipients::users).anyMatch(write.id()::equals));
  }
}
