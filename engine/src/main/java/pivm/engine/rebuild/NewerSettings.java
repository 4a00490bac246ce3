package pivm.engine.rebuild;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.plan.FieldSelection;
import pivm.proxmox.config.GuestConfig;

/**
 * The settings in which a guest's last known configuration differs from its backup, and which its
 * entry doesn't declare.
 */
record NewerSettings(GuestConfig last, GuestConfig saved, @Nullable DesiredGuest entry) {
  private static final Set<String> INTERNAL =
      Set.of("parent", "digest", "lock", "meta", "vmgenid", "cipassword");

  /** Their values may contain passwords. */
  private static final Set<String> PRIVATE =
      Set.of("description", "env", "args", "entrypoint", GuestConfig.RAW);

  /** The backup's data may not work with them, so a person decides. */
  List<String> notes() {
    Set<String> declared =
        entry == null
            ? Set.of()
            : GuestValues.declared(entry).keySet().stream()
                .map(FieldSelection::key)
                .collect(Collectors.toSet());
    List<String> changed =
        Stream.of(last, saved)
            .flatMap(config -> config.values().keySet().stream())
            .distinct()
            .sorted()
            .filter(key ->
                !INTERNAL.contains(key)
                    && !declared.contains(GuestValues.field(key))
                    && !GuestDisk.isDisk(last.type(), key)
                    && !GuestDisk.isUnused(key)
                    && !value(last, key).equals(value(saved, key)))
            .map(key -> key + "=" + (PRIVATE.contains(key) ? "(another text)" : value(last, key)))
            .toList();
    return changed.isEmpty()
        ? List.of()
        : List.of("it has its backup's settings; in the kit, it had " + String.join(" ", changed));
  }

  private static String value(GuestConfig config, String key) {
    return FormerCluster.ownLines(Objects.toString(config.value(key), ""))
        .filter(line -> !line.isBlank())
        .map(String::strip)
        .collect(Collectors.joining("; "));
  }
}
