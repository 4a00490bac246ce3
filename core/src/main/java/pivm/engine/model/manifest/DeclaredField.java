package pivm.engine.model.manifest;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.GuestType;

/** The declared value of a field in a guest's entry. */
public final class DeclaredField {

  /**
   * Returns the value from the entry, its profiles or the defaults; null if there is none. For the
   * field {@code ha}, only the HA state is returned.
   *
   * @param path {@code [memory]} or {@code [options, onboot]}
   */
  public static @Nullable String declaredValue(DesiredGuest entry, List<String> path) {
    String file = entry.files().at(path);
    if (file != null) {
      return file;
    }
    HighAvailability ha = entry.ha();
    return switch (path.getFirst()) {
      case "hostname" -> entry.hostname();
      case "node" -> entry.node();
      case "pool" -> entry.pool();
      case "backup_job" -> entry.backupJob().id().isEmpty() ? null : entry.backupJob().id();
      case SnapshotSchedule.FIELD ->
          entry.keepSnapshots().isOn() ? entry.keepSnapshots().toString() : null;
      case "state" -> entry.power() == DesiredGuest.Power.UNMANAGED ? null : entry.power().word();
      case "ha" -> ha == null ? null : String.valueOf(ha.state());
      default ->
          switch (entry.settings().get(key(entry.type(), path))) {
            case null -> null;
            case Setting.Value(String text) -> Size.shortened(text);
            case Setting.Secret _ -> null;
            case Setting.Unset _ -> "";
          };
    };
  }

  /** Returns the config key of a field. */
  public static String key(GuestType type, List<String> path) {
    return switch (path.getLast()) {
      case "storage" -> type == GuestType.LXC ? "rootfs" : "scsi0";
      case "user" -> "ciuser";
      default -> path.getLast();
    };
  }

  /**
   * Returns the name under which a field appears in PIVM's history and in Proxmox: {@code onboot}
   * for {@code options.onboot}, {@code power} for {@code state}.
   *
   * @param name a field of an entry, a config key, or a part of one, such as {@code net0.tag}
   */
  public static String recorded(GuestType type, String name) {
    List<String> path = List.of(name.split("\\.", 2));
    return switch (path.getFirst()) {
      case "state" -> "power";
      case "hostname", "name" -> type == GuestType.LXC ? "hostname" : "name";
      case "ha" -> path.size() == 1 ? "ha.state" : name;
      case "options", "cloud_init" -> key(type, path);
      default -> key(type, path.subList(0, 1));
    };
  }

  /** Returns the entry fields that correspond to a field recorded in PIVM's history. */
  public static List<List<String>> paths(GuestType type, String recorded) {
    return switch (recorded) {
      case "power" -> List.of(List.of("state"));
      case "hostname", "name" -> List.of(List.of("hostname"));
      default -> {
        if (recorded.startsWith("ha.")) {
          yield List.of(List.of(recorded.split("\\.", 2)));
        }
        var paths =
            new ArrayList<>(
                List.of(
                    List.of(recorded),
                    List.of("options", recorded),
                    List.of("cloud_init", recorded)));
        for (List<String> other : List.of(List.of("storage"), List.of("cloud_init", "user"))) {
          if (key(type, other).equals(recorded)) {
            paths.add(other);
          }
        }
        yield paths;
      }
    };
  }

  private DeclaredField() {}
}
