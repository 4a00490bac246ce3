package pivm.engine.plan.edit;

import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.DesiredGuest;

/**
 * Finds the edits that have no effect on an existing guest, because its entry ignores the field.
 */
final class IgnoredEdits {
  private IgnoredEdits() {}

  /** Returns a sentence for each such field, without a full stop. */
  static List<String> between(DesiredGuest was, DesiredGuest now) {
    if (now.power() == DesiredGuest.Power.ABSENT) {
      return List.of();
    }
    return now.ignored().stream()
        .filter(field ->
            was.ignored().contains(field) && !Objects.equals(value(was, field), value(now, field)))
        .map(field ->
            "%s of %s is ignored once the guest exists, so no apply makes this change; to manage the field, remove it from \"ignore\" in the entry"
                .formatted(field, now.subject()))
        .toList();
  }

  private static @Nullable Object value(DesiredGuest entry, String field) {
    return switch (field) {
      case "hostname" -> entry.hostname();
      case "state" -> entry.power();
      case "node" -> entry.node();
      case "pool" -> entry.pool();
      case "ha" -> entry.ha();
      case DeclaredFirewall.FIELD ->
          GuestValues.declared(entry).entrySet().stream()
              .filter(one -> one.getKey().startsWith(field))
              .collect(Collectors.toSet());
      default -> entry.settings().get(field);
    };
  }
}
