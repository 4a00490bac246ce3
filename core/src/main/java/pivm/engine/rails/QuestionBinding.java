package pivm.engine.rails;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ConfigFingerprint;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.inventory.Snapshot;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;

/**
 * The state of a guest that an answer is bound to. If any of it changes, the answer is no longer
 * valid. Services and uptime are shown to the user but aren't part of this state, because they
 * change constantly.
 *
 * @param meaning hash of the guest's config, without keys that snapshots and locks add
 * @param booted the time of its start; null if it isn't running
 * @param disks volumes by key
 * @param snapshots the snapshot names, excluding PIVM's own, which runs and schedules replace
 * @param ha the guest's requested HA state; empty if it isn't an HA resource
 * @param ports open ports as far as known, without ephemeral ones
 * @param made when a task last destroyed, created or restored a guest with this VMID, on the clock
 *     of its node; null if unknown, or if no data is at stake
 */
public record QuestionBinding(
    int vmid,
    GuestType type,
    String name,
    String meaning,
    @Nullable BootTime booted,
    String power,
    SortedSet<String> disks,
    SortedSet<String> snapshots,
    boolean protection,
    String ha,
    SortedSet<String> ports,
    @Nullable Instant made) {

  /** The first port that Linux assigns automatically (net.ipv4.ip_local_port_range). */
  private static final int EPHEMERAL = 32_768;

  public QuestionBinding {
    disks = Collections.unmodifiableSortedSet(new TreeSet<>(disks));
    snapshots = Collections.unmodifiableSortedSet(new TreeSet<>(snapshots));
    ports = Collections.unmodifiableSortedSet(new TreeSet<>(ports));
  }

  public static QuestionBinding of(ObservedGuest guest, ReviewRequest request) {
    Preflight preflight = request.preflights().get(guest.vmid());
    GuestConfig config = guest.config();
    return new QuestionBinding(
        guest.vmid(),
        guest.type(),
        guest.name(),
        config == null ? "" : ConfigFingerprint.of(config),
        booted(guest, preflight, request.now()),
        guest.power().name(),
        disks(config),
        snapshots(guest),
        config != null && BooleanText.isOn(config.value("protection")),
        guest.ha() == null ? "" : guest.ha().state(),
        ports(preflight),
        request.background().made().get(guest.vmid()));
  }

  /**
   * Uses the boot time that the pre-flight check read from the guest's node, unless the guest has
   * been restarted since then.
   */
  private static @Nullable BootTime booted(
      ObservedGuest guest, @Nullable Preflight preflight, Instant now) {
    if (!guest.running()) {
      return null;
    }
    // the uptime is zero during a guest's first second
    BootTime seen = BootTime.of(now, Duration.ofSeconds(guest.uptime()));
    BootTime asked = preflight == null ? null : preflight.booted();
    return asked == null || asked.isOlderThan(seen) ? seen : asked;
  }

  private static SortedSet<String> disks(@Nullable GuestConfig config) {
    var disks = new TreeSet<String>();
    if (config != null) {
      GuestDisk.withUnused(config).forEach(disk -> disks.add(disk.key() + "=" + disk.volume()));
    }
    return disks;
  }

  private static SortedSet<String> snapshots(ObservedGuest guest) {
    var names = new TreeSet<String>();
    List<Snapshot> read = guest.snapshots();
    if (read != null) {
      read.stream()
          .filter(one -> !OwnSnapshot.isOrScheduled(guest.vmid(), one))
          .forEach(one -> names.add(one.name()));
    }
    return names;
  }

  private static SortedSet<String> ports(@Nullable Preflight preflight) {
    var ports = new TreeSet<String>();
    if (preflight != null && preflight.ports() instanceof Reading.Known(var all)) {
      all.stream().filter(port -> number(port) < EPHEMERAL).forEach(ports::add);
    }
    return ports;
  }

  private static int number(String port) {
    return Integer.parseInt(port.substring(port.lastIndexOf('/') + 1));
  }

  /**
   * Describes the changes since this state was recorded; empty if there are none.
   *
   * @param now the current state
   */
  public List<String> changed(QuestionBinding now) {
    List<String> changed = new ArrayList<>();
    note(changed, type != now.type || vmid != now.vmid, "it is another guest");
    note(changed, isRenamed(now), "its name was " + name + " and is " + now.name);
    note(changed, !meaning.equals(now.meaning), "its configuration has changed");
    note(changed, !power.equals(now.power), "it was " + word(power) + " and is " + word(now.power));
    note(changed, bootedAnew(now), "it has been restarted");
    note(changed, !disks.equals(now.disks), "its disks have changed");
    note(changed, !snapshots.equals(now.snapshots), "its snapshots have changed");
    note(changed, protection != now.protection, "its protection has changed");
    // A guest's own status doesn't show a resource that HA ignores.
    note(
        changed,
        !ha.replace("ignored", "").equals(now.ha.replace("ignored", "")),
        "its HA state has changed");
    note(changed, !ports.equals(now.ports), "it now listens on different ports");
    return changed;
  }

  /**
   * Describes anything that would now be lost but wasn't shown to the user. Losing less than the
   * user was shown is not reported.
   */
  public List<String> lostSince(QuestionBinding now) {
    List<String> more = new ArrayList<>();
    note(more, type != now.type || vmid != now.vmid, "it is another guest");
    note(more, isRenamed(now), "its name was " + name + " and is " + now.name);
    note(more, !disks.containsAll(now.disks), "it has other disks");
    note(more, !snapshots.containsAll(now.snapshots), "it has more snapshots");
    note(more, !protection && now.protection, "it has been protected");
    note(more, booted == null && now.booted != null, "it is running now");
    return more;
  }

  /**
   * Like {@link #changed}, but ignores properties that the run itself changes.
   *
   * @param protects true if the run has set the protection
   */
  public List<String> changedIdentity(QuestionBinding now, boolean protects) {
    List<String> changed = new ArrayList<>();
    note(changed, type != now.type || vmid != now.vmid, "it is another guest");
    note(changed, !protects && !protection && now.protection, "it has been protected");
    return changed;
  }

  /** Returns a copy without the ports, for comparison with a reading that doesn't include them. */
  public QuestionBinding withoutPorts() {
    return new QuestionBinding(
        vmid,
        type,
        name,
        meaning,
        booted,
        power,
        disks,
        snapshots,
        protection,
        ha,
        new TreeSet<>(),
        made);
  }

  /**
   * Replaces the list of snapshots. Use this method when a new reading doesn't include the
   * snapshots.
   */
  public QuestionBinding withSnapshots(SortedSet<String> names) {
    return new QuestionBinding(
        vmid, type, name, meaning, booted, power, disks, names, protection, ha, ports, made);
  }

  private boolean bootedAnew(QuestionBinding now) {
    BootTime before = booted;
    BootTime after = now.booted;
    return (before == null || after == null)
        ? (before == null) != (after == null)
        : before.isOlderThan(after);
  }

  private static void note(List<String> changed, boolean differs, String words) {
    if (differs) {
      changed.add(words);
    }
  }

  private static String word(String power) {
    return power.toLowerCase(Locale.ROOT);
  }

  private boolean isRenamed(QuestionBinding now) {
    return !ownName().equals(now.ownName());
  }

  private String ownName() {
    return name.equals(type.madeUpName(vmid)) ? "" : name;
  }
}
