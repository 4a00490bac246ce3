package pivm.engine.rails;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.backup.RehearsalResult;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.operation.GuestAttachment;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.ReattachOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.backup.WayBack;
import pivm.engine.rails.restore.RightsAfterDestruction;
import pivm.engine.rails.review.PreflightText;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * The facts about a guest that a user must see before a destructive action. {@link PreflightText}
 * formats them.
 *
 * @param at the time of the reading
 * @param uptime zero if it isn't running
 * @param cpu share of its cores in use, 0 to 1; null if unknown
 * @param memoryUsed the used memory in bytes; null if unknown
 * @param memory the memory allocated to it, in bytes; null if unknown
 * @param services names of the running services
 * @param ports open ports, such as {@code tcp/443}
 * @param backup the latest one; unreadable with a reason if it wasn't searched for
 * @param ha the guest's state as an HA resource; empty if it isn't one
 * @param dependents objects that need it: linked clones, guests that mount its volumes
 * @param goesToo jobs, access rules and firewall rules that are deleted with it
 * @param lastDown the guest's downtime when PIVM last restarted it; null if it never did
 * @param duty the guest's role for PIVM and its cluster
 * @param rehearsal the last rehearsal of its backups; null if none is recorded
 * @param jobPlaces the backup jobs among {@code goesToo}
 * @param waysBack its snapshots, latest first; empty if only their names were read
 */
public record Preflight(
    GuestType type,
    int vmid,
    String name,
    String node,
    PowerState power,
    Instant at,
    Duration uptime,
    @Nullable Double cpu,
    @Nullable Long memoryUsed,
    @Nullable Long memory,
    Reading<List<String>> addresses,
    Reading<List<String>> services,
    Reading<List<String>> ports,
    List<Disk> disks,
    Reading<List<String>> snapshots,
    Reading<List<Backup>> backup,
    String ha,
    boolean protection,
    Reading<List<String>> replication,
    Reading<List<String>> dependents,
    Reading<List<String>> goesToo,
    @Nullable Duration lastDown,
    GuestRole duty,
    @Nullable RehearsalResult rehearsal,
    List<GuestAttachment> jobPlaces,
    List<WayBack> waysBack) {
  /**
   * A disk.
   *
   * @param bytes null when unknown
   */
  public record Disk(String key, String volume, @Nullable Long bytes) {}

  /**
   * Returns the disks in a configuration, including unused volumes, because they are destroyed with
   * the guest.
   */
  public static List<Disk> disks(GuestConfig config) {
    return GuestDisk.withUnused(config).stream()
        .map(disk -> new Disk(disk.key(), disk.volume(), disk.size()))
        .toList();
  }

  /**
   * A backup that has the guest's VMID and doesn't predate the guest.
   *
   * @param certain false if it may belong to an earlier guest
   * @param problem why this user couldn't restore it as it is; null if they could, or if that
   *     wasn't checked
   */
  public record Backup(String volume, Instant taken, boolean certain, @Nullable String problem) {}

  public Preflight {
    disks = List.copyOf(disks);
    jobPlaces = List.copyOf(jobPlaces);
    waysBack = List.copyOf(waysBack);
  }

  public Preflight withLastDown(@Nullable Duration known) {
    return with(known, duty, rehearsal, goesToo);
  }

  public Preflight with(GuestRole known) {
    return with(lastDown, known, rehearsal, goesToo);
  }

  public Preflight withRehearsal(RehearsalResult last) {
    return with(lastDown, duty, last, goesToo);
  }

  /** Returns the entry of {@code goesToo} for a pool. */
  public static String membership(String pool) {
    return "its membership in the pool " + pool;
  }

  /**
   * Returns the facts that apply to a plan, which may keep or put back what goes with the guest.
   */
  public Preflight after(List<Step> steps) {
    if (!(goesToo instanceof Reading.Known(var all))) {
      return this;
    }
    List<String> lost = new ArrayList<>(all);
    for (Step step : steps.stream().filter(one -> one.vmid() == vmid).toList()) {
      if (step.operation() instanceof Operation.Destroy destroy && !destroy.purges()) {
        jobPlaces.forEach(job -> lost.remove(job.description(vmid)));
        lost.removeIf(one -> one.startsWith(GuestAttachment.Kind.BACKUP_JOB.unread()));
      } else if (step.operation() instanceof Operation.Create create && create.overwrites()) {
        lost.clear();
      } else if (step.operation() instanceof Operation.SetPool join && join.pool() != null) {
        lost.remove(membership(join.pool()));
      } else if (step.operation() instanceof ReattachOperation back) {
        back.attachments().forEach(one -> lost.remove(one.description(vmid)));
      }
    }
    String pool = RightsAfterDestruction.pool(vmid, steps);
    if (pool != null) {
      lost.remove(membership(pool));
    }
    Set<Integer> purged = jobPlaces.isEmpty() ? Set.of() : leavingJobs(steps);
    for (GuestAttachment job : purged.contains(vmid) ? jobPlaces : List.<GuestAttachment>of()) {
      Collections.replaceAll(lost, job.description(vmid), job.description(vmid, purged));
    }
    return with(lastDown, duty, rehearsal, Reading.of(List.copyOf(lost)));
  }

  /** Returns the guests that the steps take out of their backup jobs for good. */
  private static Set<Integer> leavingJobs(List<Step> steps) {
    Set<Integer> leaving = new HashSet<>();
    for (Step step : steps) {
      if (step.operation() instanceof Operation.Destroy destroy && destroy.purges()) {
        leaving.add(step.vmid());
      } else if (step.operation() instanceof ReattachOperation back
          && back.step().equals(GuestAttachment.Kind.BACKUP_JOB.step())) {
        leaving.remove(step.vmid());
      }
    }
    return leaving;
  }

  private Preflight with(
      @Nullable Duration down,
      GuestRole does,
      @Nullable RehearsalResult last,
      Reading<List<String>> removedObjects) {
    return with(down, does, last, removedObjects, services, ports);
  }

  /** Leaves out what was read inside the guest. */
  public Preflight withoutInside(String why) {
    Reading<List<String>> hidden = Reading.unreadable("the services", subject(), why);
    return power == PowerState.STOPPED
        ? this
        : with(lastDown, duty, rehearsal, goesToo, hidden, hidden);
  }

  private Preflight with(
      @Nullable Duration down,
      GuestRole does,
      @Nullable RehearsalResult last,
      Reading<List<String>> removedObjects,
      Reading<List<String>> running,
      Reading<List<String>> open) {
    return new Preflight(
        type,
        vmid,
        name,
        node,
        power,
        at,
        uptime,
        cpu,
        memoryUsed,
        memory,
        addresses,
        running,
        open,
        disks,
        snapshots,
        backup,
        ha,
        protection,
        replication,
        dependents,
        removedObjects,
        down,
        does,
        last,
        jobPlaces,
        waysBack);
  }

  public String subject() {
    return Subject.guest(type, vmid, name).text();
  }

  /**
   * True if uptime and services are known. Only then can a permission in the manifest replace a
   * user's approval.
   */
  public boolean complete() {
    return power == PowerState.STOPPED || services instanceof Reading.Known;
  }

  /** Returns the time at which the guest started; null if it isn't running. */
  @Nullable BootTime booted() {
    return power == PowerState.RUNNING ? BootTime.of(at, uptime) : null;
  }
}
