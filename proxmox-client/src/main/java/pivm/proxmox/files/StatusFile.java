package pivm.proxmox.files;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.config.Digits;

/**
 * The {@code .rrd} file, which contains the status of nodes, guests and storages. Each node updates
 * the file every ten seconds. Each object has one line of the form {@code
 * KIND-VERSION/NAME:FIELD:FIELD:…}, with {@code U} for an unknown field (pve-cluster
 * src/pmxcfs/status.c; the fields as in pve-manager PVE/API2Tools.pm and PVE/Service/pvestatd.pm).
 */
public final class StatusFile {

  /**
   * The status of a node; unknown values are null.
   *
   * @param uptime the uptime in seconds
   * @param load average over a minute
   * @param cores number of CPU threads
   * @param cpu utilisation of all cores, 0 to 1
   * @param memoryTotal the total memory in bytes
   * @param memoryUsed the used memory in bytes, including the ZFS cache
   * @param arc size of the ZFS cache in bytes
   */
  public record NodeStatus(
      @Nullable Long uptime,
      @Nullable Double load,
      @Nullable Long cores,
      @Nullable Double cpu,
      @Nullable Long memoryTotal,
      @Nullable Long memoryUsed,
      @Nullable Long arc) {}

  /**
   * The status of a guest; unknown values are null.
   *
   * @param power {@code running}, {@code stopped} …
   * @param memoryMax configured memory in bytes
   * @param diskMax size of the boot disk in bytes
   */
  public record GuestStatus(
      @Nullable Long uptime,
      @Nullable String name,
      @Nullable String power,
      boolean template,
      @Nullable Long memoryMax,
      @Nullable Long memoryUsed,
      @Nullable Long diskMax,
      @Nullable Long diskUsed) {}

  /** Capacity and usage of a storage on one node, in bytes. */
  public record StorageStatus(@Nullable Long total, @Nullable Long used) {}

  private final Map<String, String> lines = new HashMap<>();

  /**
   * Parses the file's content. The content is null if the file doesn't exist, in which case every
   * status is unknown.
   */
  StatusFile(@Nullable String text) {
    if (text != null) {
      text.lines().forEach(this::line);
    }
  }

  private void line(String line) {
    int slash = line.indexOf('/');
    int colon = line.indexOf(':');
    // pve-vm-9.0/100 or the older pve2-vm/100: the kind is the word after the dash.
    int dash = line.indexOf('-');
    if (dash >= 0 && dash < slash && slash < colon) {
      int version = line.indexOf('-', dash + 1, slash);
      String kind = line.substring(dash + 1, version < 0 ? slash : version);
      lines.put(kind + line.substring(slash, colon), line.substring(colon + 1));
    }
  }

  /** Returns true if the file contains no status entries. */
  public boolean isEmpty() {
    return lines.isEmpty();
  }

  /** Returns the status of a node; null if unknown. */
  public @Nullable NodeStatus node(String name) {
    String[] fields = fields("node/" + name, 16);
    return fields == null
        ? null
        : new NodeStatus(
            integer(fields, 0),
            decimal(fields, 3),
            integer(fields, 4),
            decimal(fields, 5),
            integer(fields, 7),
            integer(fields, 8),
            integer(fields, 16));
  }

  /** Returns the status of a guest; null if unknown. */
  public @Nullable GuestStatus guest(int vmid) {
    String[] fields = fields("vm/" + vmid, 10);
    return fields == null
        ? null
        : new GuestStatus(
            integer(fields, 0),
            text(fields, 1),
            text(fields, 2),
            "1".equals(text(fields, 3)),
            integer(fields, 7),
            integer(fields, 8),
            integer(fields, 9),
            integer(fields, 10));
  }

  /** Returns the status of a storage on a node; null if unknown. */
  public @Nullable StorageStatus storage(String node, String id) {
    String[] fields = fields("storage/" + node + "/" + id, 2);
    return fields == null ? null : new StorageStatus(integer(fields, 1), integer(fields, 2));
  }

  private String @Nullable [] fields(String object, int lastNeeded) {
    String line = lines.get(object);
    return line == null ? null : line.split(":", lastNeeded + 2);
  }

  private static @Nullable String text(String[] fields, int place) {
    boolean known = place < fields.length && !fields[place].isEmpty() && !fields[place].equals("U");
    return known ? fields[place] : null;
  }

  private static @Nullable Long integer(String[] fields, int place) {
    String text = text(fields, place);
    if (text != null && Digits.only(text, Digits.OF_LONG)) {
      return Long.parseLong(text);
    }
    Double value = decimal(fields, place);
    return value == null ? null : (Long) value.longValue();
  }

  private static @Nullable Double decimal(String[] fields, int place) {
    String text = text(fields, place);
    try {
      return text == null ? null : Double.valueOf(text);
    } catch (NumberFormatException unreadable) {
      return null;
    }
  }
}
