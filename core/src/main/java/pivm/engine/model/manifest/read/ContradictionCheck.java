package pivm.engine.model.manifest.read;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DiskSetting;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/**
 * Finds settings of a guest that are valid individually but conflict when combined. With such a
 * combination, Proxmox would reject the settings, the guest wouldn't start, or data would be lost.
 *
 * @param keys the conflicting config keys, the most important one first
 * @param message the problem and its solution, starting with that key
 */
public record ContradictionCheck(List<String> keys, String message) {
  private static final Pattern NUMBER = Pattern.compile("(?:current=)?(\\d{1,12})");
  private static final Pattern CLOUD_INIT = Pattern.compile("(?:.*,)?[^,]+[:-]cloudinit\\b.*");

  /**
   * Finds all conflicts in a guest's settings. Missing settings are treated as unknown, not as
   * having their default values.
   */
  public static List<ContradictionCheck> in(GuestType type, SortedMap<String, String> settings) {
    var found = new ArrayList<ContradictionCheck>();
    var search = new Search(type, settings, found);
    List<String> disks = new ArrayList<>();
    for (String key : settings.keySet()) {
      if (DiskSetting.isDisk(type, key)) {
        disks.add(key);
      }
    }
    if (type == GuestType.QEMU) {
      balloon(settings, found);
      processors(settings, found);
      cloudInit(disks, settings, found);
      search.twice(
          "hostpci",
          "host",
          Function.identity(),
          "passes through the same device as %s, and Proxmox won't start such a VM; remove one of the two keys");
    } else {
      search.twice(
          "net",
          "name",
          Function.identity(),
          "has the same interface name as %s, so the container won't start; change its name= option");
      search.twice(
          "mp",
          "mp",
          ContradictionCheck::path,
          "is mounted at the same path as %s and would hide its files; change its mp= option");
      hostManaged(settings, found);
      devices(settings, found);
    }
    if (disks.size() > 1) {
      search.volumesTwice(disks);
    }
    return found;
  }

  /**
   * Proxmox rejects this combination in an update, and a VM created with this combination can't be
   * changed later (API2/Qemu.pm).
   */
  private static void balloon(Map<String, String> settings, List<ContradictionCheck> found) {
    if (!settings.containsKey("balloon")) {
      return;
    }
    Long balloon = number(settings.get("balloon"));
    Long memory = number(settings.get("memory"));
    if (balloon != null && memory != null && balloon > memory) {
      found.add(
          new ContradictionCheck(
              List.of("balloon", "memory"),
              "balloon (the minimum memory) is "
                  + balloon
                  + " MiB, which is more than memory ("
                  + memory
                  + " MiB); lower balloon"));
    }
  }

  /** QEMU exits with "Invalid CPU topology" (qemu-server, src/PVE/QemuServer.pm, -smp). */
  private static void processors(Map<String, String> settings, List<ContradictionCheck> found) {
    if (!settings.containsKey("vcpus")) {
      return;
    }
    Long used = number(settings.get("vcpus"));
    Long cores = number(settings.get("cores"));
    Long sockets = settings.containsKey("sockets") ? number(settings.get("sockets")) : (Long) 1L;
    if (used != null && cores != null && sockets != null && used > cores * sockets) {
      found.add(
          new ContradictionCheck(
              List.of("vcpus", "cores", "sockets"),
              "vcpus is "
                  + used
                  + ", but the VM has only "
                  + cores * sockets
                  + " (cores × sockets), so it won't start; lower vcpus"));
    }
  }

  private static void cloudInit(
      List<String> disks, Map<String, String> settings, List<ContradictionCheck> found) {
    List<String> drives = new ArrayList<>();
    for (String key : disks) {
      String text = settings.getOrDefault(key, "");
      if (text.contains("cloudinit") && CLOUD_INIT.matcher(text).matches()) {
        drives.add(key);
      }
    }
    if (drives.size() > 1) {
      found.add(
          new ContradictionCheck(
              drives.reversed(),
              "%s is a cloud-init drive like %s, and Proxmox allows only one; remove one of the two keys"
                  .formatted(drives.getLast(), drives.getFirst())));
    }
  }

  /** From {@code update_pct_config} in pve-container's src/PVE/LXC/Config.pm. */
  private static void hostManaged(Map<String, String> settings, List<ContradictionCheck> found) {
    settings.forEach((name, text) -> {
      GuestKey key =
          name.startsWith("net") && text.contains("host-managed")
              ? GuestKeys.of(GuestType.LXC).find(name)
              : null;
      PropertyString card = key == null ? null : PropertyString.parseLeniently(key, text);
      if (card != null
          && card.isOn("host-managed")
          && "auto".equals(card.get("ip6"))
          && !card.isOn("link_down")) {
        found.add(
            new ContradictionCheck(
                List.of(name),
                name
                    + " has ip6=auto, which Proxmox refuses with host-managed=1; use ip6=dhcp or an address"));
      }
    });
  }

  /** The schema calls the path optional, but Proxmox requires it. */
  private static void devices(Map<String, String> settings, List<ContradictionCheck> found) {
    settings.forEach((name, text) -> {
      if (name.startsWith("dev") && name.matches("dev\\d+") && !text.contains("/")) {
        found.add(
            new ContradictionCheck(
                List.of(name),
                name + " lacks the device's path; begin with one, such as /dev/ttyUSB0"));
      }
    });
  }

  private static @Nullable Long number(@Nullable String text) {
    Matcher number = NUMBER.matcher(text == null ? "" : text);
    return number.matches() ? (Long) Long.parseLong(number.group(1)) : null;
  }

  /** Normalizes a path. */
  private static String path(String path) {
    return path.replaceAll("/+", "/").replaceAll("(?<=.)/$", "");
  }

  private record Search(
      GuestType type, SortedMap<String, String> settings, List<ContradictionCheck> found) {

    /** Finds a value that must be unique but appears in several config keys. */
    void twice(String base, String part, Function<String, String> normal, String message) {
      if (count(base) < 2) {
        return;
      }
      var first = new HashMap<String, String>();
      settings.forEach((name, text) -> {
        GuestKey key = name.startsWith(base) ? GuestKeys.of(type).find(name) : null;
        String value =
            key == null || !key.base().equals(base)
                ? null
                : PropertyString.parseLeniently(key, text).get(part);
        String other = value == null ? null : first.putIfAbsent(normal.apply(value), name);
        if (other != null) {
          found.add(
              new ContradictionCheck(List.of(name, other), name + " " + message.formatted(other)));
        }
      });
    }

    private int count(String base) {
      int count = 0;
      for (String name : settings.keySet()) {
        if (name.startsWith(base)) {
          count++;
        }
      }
      return count;
    }

    /** If two disks use the same volume, they overwrite each other's data. */
    void volumesTwice(List<String> disks) {
      var first = new HashMap<String, String>();
      disks.forEach(name -> {
        String volume = volume(name, settings.getOrDefault(name, ""));
        String other = volume == null ? null : first.putIfAbsent(volume, name);
        if (other != null) {
          found.add(
              new ContradictionCheck(
                  List.of(name, other),
                  name
                      + " has the same volume as "
                      + other
                      + ", and both would write to it; remove one of the two keys"));
        }
      });
    }

    private @Nullable String volume(String name, String text) {
      return !name.startsWith("unused")
              && DiskSetting.read(type, name, text)
                  instanceof DiskSetting.Attach(String volume, _, _)
          ? volume
          : null;
    }
  }
}
