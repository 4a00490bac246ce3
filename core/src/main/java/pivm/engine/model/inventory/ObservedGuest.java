package pivm.engine.model.inventory;

import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * The observed state of a guest.
 *
 * @param name empty if Proxmox doesn't know it yet
 * @param lock the operation that locks the guest ({@code backup}, {@code migrate}, …), or null
 * @param maxMemory configured memory in bytes; 0 if unknown
 * @param uptime the uptime in seconds; 0 if stopped or unknown
 * @param config null if not read, which is the case for guests that aren't in any manifest
 * @param snapshots null if not read; without the entry {@code current} that Proxmox adds
 * @param root the root file system of a running container; null if not known, as for VMs
 */
public record ObservedGuest(
    GuestType type,
    int vmid,
    String name,
    String node,
    PowerState power,
    boolean template,
    @Nullable String lock,
    long maxMemory,
    long usedMemory,
    long uptime,
    @Nullable String pool,
    SortedSet<String> tags,
    @Nullable HaResource ha,
    @Nullable GuestConfig config,
    @Nullable List<Snapshot> snapshots,
    @Nullable FileSystemUse root) {

  private static final String REHEARSAL_TAG = "pivm-rehearsal";

  public ObservedGuest {
    tags = Collections.unmodifiableSortedSet(new TreeSet<>(tags));
    snapshots = snapshots == null ? null : List.copyOf(snapshots);
  }

  /** Returns a stopped guest of which nothing else is known. */
  public static ObservedGuest blank(GuestType type, int vmid, String name, String node) {
    return new ObservedGuest(
        type,
        vmid,
        name,
        node,
        PowerState.STOPPED,
        false,
        null,
        0,
        0,
        0,
        null,
        new TreeSet<>(),
        null,
        null,
        null,
        null);
  }

  public boolean running() {
    return power == PowerState.RUNNING;
  }

  /**
   * Returns true if the root file system is almost full; false if it isn't, or if its usage is
   * unknown.
   */
  public boolean diskFull() {
    return running() && root != null && root.full();
  }

  /**
   * Returns true if HA manages the guest's power state, so that even a user's start and stop
   * requests go through HA.
   */
  public boolean byHa() {
    return ha != null && !ha.ignores();
  }

  /** Returns the command with which root on its node removes the guest, although it is locked. */
  public String removalCommand() {
    return "%1$s unlock %2$s && %1$s destroy %2$s --purge 1".formatted(type.command(), vmid);
  }

  /**
   * Returns true if the lock shows that the guest is being created, or that its creation was
   * interrupted.
   */
  public boolean isBeingCreated() {
    return "create".equals(lock) || "clone".equals(lock);
  }

  /**
   * Returns true if the creation of the guest has not finished or was interrupted. In that case,
   * missing settings don't count as differences, and the guest must not be changed. The lock
   * normally shows this state. A container may have been unlocked for deletion, however. In that
   * case PIVM checks for a missing root disk, because Proxmox adds the root disk last
   * (pve-container, src/PVE/API2/LXC.pm {@code create_vm}, {@code clone_vm}).
   */
  public boolean unfinished() {
    return isBeingCreated()
        || (type == GuestType.LXC && config != null && config.value("rootfs") == null);
  }

  /**
   * Returns true if the guest is tagged as the temporary copy of a rehearsal. The second tag
   * contains the copy's own VMID, so a clone of a copy, or a guest that merely has the first tag,
   * doesn't count as a rehearsal copy.
   */
  public boolean rehearsalCopy() {
    return tags.contains(REHEARSAL_TAG) && tags.containsAll(rehearsalTags(vmid));
  }

  /** Returns the tags that mark a guest as a rehearsal copy. */
  public static List<String> rehearsalTags(int vmid) {
    return List.of("pivm-copy-" + vmid, REHEARSAL_TAG);
  }

  /** The guest's description in messages: {@code lxc 210 proxy-01}. */
  public String subject() {
    return asSubject().text();
  }

  public String nameOrVmid() {
    return name.isEmpty() ? Integer.toString(vmid) : name;
  }

  public Subject asSubject() {
    return Subject.guest(type, vmid, name);
  }

  public ObservedGuest withConfig(@Nullable GuestConfig read) {
    return with(draft -> draft.config = read);
  }

  public ObservedGuest withSnapshots(List<Snapshot> read) {
    return with(draft -> draft.snapshots = read);
  }

  /**
   * Returns a field's value, or the one that it has after a restart if a change is pending.
   *
   * @param field a config key, {@code power}, {@code node}, {@code pool} or a part of {@code ha}
   * @return null if it isn't set or isn't known
   */
  public @Nullable String value(String field) {
    return switch (field) {
      case "" -> null;
      case "power" -> power.word();
      case "node" -> node;
      case "pool" -> pool;
      case "ha.state" -> ha == null ? null : ha.state();
      case "ha.failback" -> ha == null ? null : Objects.toString(ha.failback(), null);
      case "ha.max_restart" -> ha == null ? null : Objects.toString(ha.maxRestart(), null);
      case "ha.auto-rebalance" -> ha == null ? null : Objects.toString(ha.autoRebalance(), null);
      case "ha.max_relocate" -> ha == null ? null : Objects.toString(ha.maxRelocate(), null);
      default -> config == null ? null : config.next(field);
    };
  }

  /** True if a migration holds the guest's lock. */
  public boolean migrates() {
    return "migrate".equals(lock);
  }

  /** Returns the guest's API path. */
  public String path() {
    return type().path(node(), vmid());
  }

  /** Returns the guest as it is after a shutdown, which applies its pending changes. */
  public ObservedGuest afterStop() {
    return !running()
        ? this
        : with(draft -> {
          draft.power = PowerState.STOPPED;
          draft.usedMemory = 0;
          draft.uptime = 0;
          draft.config = config == null ? null : config.afterStop();
        });
  }

  /** True for what a failed restore leaves behind, since Proxmox writes the configuration last. */
  public boolean isRemnant() {
    return config != null && Set.of("memory", "lock").containsAll(config.values().keySet());
  }

  /** Returns a copy with the values that {@code change} sets. */
  public ObservedGuest with(Consumer<ObservedDraft> change) {
    var draft = new ObservedDraft(this);
    change.accept(draft);
    return draft.guest();
  }
}
