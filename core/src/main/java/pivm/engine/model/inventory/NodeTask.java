package pivm.engine.model.inventory;

import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.Upid;

/**
 * A task in a node's list.
 *
 * @param status {@code OK}, {@code WARNINGS: n} or the error; empty while it runs
 * @param end null while it runs
 */
public record NodeTask(Upid upid, String status, @Nullable Instant end) {
  public static final Comparator<NodeTask> NEWEST_FIRST =
      Comparator.comparing(NodeTask::upid, Upid.OLDEST_FIRST).reversed();

  /**
   * A node only drops tasks once it has 50,000 bytes of newer ones (pve-common,
   * src/PVE/RESTEnvironment.pm), so a shorter list lacks none.
   */
  public static final int FEWEST_AFTER_ROTATION = 200;

  private static final Map<String, String> WORDS =
      Map.ofEntries(
          Map.entry("vzdump", "backup"),
          Map.entry("qmigrate", "migration"),
          Map.entry("vzmigrate", "migration"),
          Map.entry("hamigrate", "migration"),
          Map.entry("hastart", "start"),
          Map.entry("hastop", "stop"),
          Map.entry("qmcreate", "creation"),
          Map.entry("vzcreate", "creation"),
          Map.entry("qmdestroy", "removal"),
          Map.entry("vzdestroy", "removal"),
          Map.entry("qmdelsnapshot", "snapshot removal"),
          Map.entry("vzdelsnapshot", "snapshot removal"),
          Map.entry("qmmove", "disk move"),
          Map.entry("move_volume", "disk move"),
          Map.entry("aptupdate", "package list update"),
          Map.entry("acmerenew", "certificate renewal"),
          Map.entry("acmenewcert", "certificate order"),
          Map.entry("imgdel", "volume removal"),
          Map.entry("imgcopy", "upload"),
          Map.entry("startall", "start of all guests"),
          Map.entry("stopall", "shutdown of all guests"));

  /** Returns an id that is short enough to type. */
  public String id() {
    return TextDigest.of(upid.text(), 4);
  }

  public Instant start() {
    return upid.startTime();
  }

  /** Returns its end, or its start while it runs. */
  public Instant time() {
    return end == null ? start() : end;
  }

  /** Returns 0 unless it works on one guest. */
  public int vmid() {
    return upid.id().matches("\\d{3,9}") ? Integer.parseInt(upid.id()) : 0;
  }

  public boolean hasSucceeded() {
    return status.equals("OK") || status.startsWith("WARNINGS");
  }

  public boolean hasFailed() {
    return end != null && !hasSucceeded();
  }

  public boolean isBackup() {
    return upid.type().equals("vzdump");
  }

  public boolean isStart() {
    return upid.type().matches("(qm|vz|ha)start");
  }

  /** A console's task runs while it is open, and often ends with an error when it is closed. */
  public boolean isConsole() {
    return upid.type().matches(".*(proxy|shell)");
  }

  /** {@code backup}, {@code start}, or Proxmox's own name for a rare type. */
  public String noun() {
    return isConsole()
        ? "console"
        : WORDS.getOrDefault(upid.type(), upid.type().replaceFirst("^(qm|vz|srv)", ""));
  }

  /** Names its guest or other object; empty if it has none. */
  public String object(Inventory seen) {
    ObservedGuest guest = seen.guest(vmid());
    return guest == null ? upid.id() : (vmid() + " " + guest.name()).strip();
  }

  /** {@code backup of 101 wiki}. */
  public String title(Inventory seen) {
    return noun() + (upid.id().isEmpty() ? "" : " of " + object(seen));
  }
}
