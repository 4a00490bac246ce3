package pivm.engine.orders.assistant;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.DesiredFirewall;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.SnapshotSchedule;
import pivm.engine.model.plan.FieldSelection;

/**
 * What an edit does to an existing entry, whichever fields its request names. An edit that accepts
 * a manual change, or stops managing a field, leaves no step that could be judged instead.
 */
public record EntryChange(DesiredGuest before, DesiredGuest after) {
  private static final String IGNORE = "ignore";

  /** Returns the changes to the entries that both versions have. */
  public static List<EntryChange> between(DesiredState before, DesiredState after) {
    List<EntryChange> changes = new ArrayList<>();
    for (DesiredGuest now : after.guests()) {
      DesiredGuest was = before.guest(now.vmid());
      if (was != null && !was.declaresAs(now)) {
        changes.add(new EntryChange(was, now));
      }
    }
    return changes;
  }

  /**
   * Returns the changed fields that only a person may decide about.
   *
   * @param firewalls their rules may select guests by tag
   */
  public List<String> forPerson(DesiredFirewall firewalls) {
    Map<String, String> was = values(before);
    Map<String, String> now = values(after);
    return Stream.concat(was.keySet().stream(), now.keySet().stream())
        .distinct()
        .sorted()
        .filter(path -> !Objects.equals(was.get(path), now.get(path)))
        .filter(path -> !isRoutine(path, was.get(path), now.get(path), firewalls))
        .toList();
  }

  /** True if a changed field is no longer managed. */
  public boolean drops(String path) {
    String key = FieldSelection.key(path);
    return switch (key) {
      case IGNORE -> !before.ignored().containsAll(after.ignored());
      case "others" -> after.others().compareTo(before.others()) < 0;
      case DeclaredFirewall.FIELD ->
          !values(after).containsKey(path)
              || after.firewall().others().compareTo(before.firewall().others()) < 0;
      default -> !RoutineFields.includes(key) && !values(after).containsKey(key);
    };
  }

  private static boolean isRoutine(
      String path, @Nullable String from, @Nullable String to, DesiredFirewall firewalls) {
    return switch (FieldSelection.key(path)) {
      case "power" -> from == null || "running".equals(to);
      case "tags" ->
          firewalls.owners().values().stream()
              .flatMap(one -> one.sets().stream())
              .noneMatch(set -> set.word().equalsIgnoreCase(path.replaceFirst("tags\\.", "@tag:")));
      case "memory", "swap", "cores", "sockets" ->
          to == null || ApprovalNeed.number(to) >= ApprovalNeed.number(from);
      default -> RoutineFields.includes(path);
    };
  }

  private static Map<String, String> values(DesiredGuest entry) {
    var values = new HashMap<>(GuestValues.declared(entry));
    values.put(IGNORE, entry.ignored().toString());
    if (!entry.backupJob().id().isEmpty()) {
      values.put("backup_job", entry.backupJob().id());
    }
    if (!entry.replication().asBefore()) {
      values.put("replicate", FieldSelection.SET);
    }
    if (entry.keepSnapshots().isOn()) {
      values.put(SnapshotSchedule.FIELD, entry.keepSnapshots().toString());
    }
    if (entry.health() != null) {
      // Timers run its command as root in the guest.
      values.put("health", FieldSelection.SET + entry.health().command());
    }
    return values;
  }

  /** Names the first field that only a person may decide about; null if there is none. */
  public static @Nullable String firstForPerson(DeclaredResources before, DesiredState after) {
    DesiredFirewall firewalls = before.ifValid(ResourceKinds.FIREWALL).with(after);
    return between(before.ifValid(ResourceKinds.GUESTS), after).stream()
        .flatMap(change -> change.forPerson(firewalls).stream().map(change::name))
        .findFirst()
        .orElse(null);
  }

  public String name(String path) {
    return FieldSelection.key(path) + " of guest " + after.vmid();
  }
}
