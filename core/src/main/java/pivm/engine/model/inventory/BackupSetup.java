package pivm.engine.model.inventory;

import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.backupserver.Datastore;
import pivm.engine.model.backupserver.ServerState;
import pivm.proxmox.config.GuestConfig;

/**
 * The backup jobs of a cluster, and the nodes' settings that affect them.
 *
 * @param jobs null if they can't be read
 * @param nodes the settings by node; nodes that were not read have no entry
 * @param servers the last reading of each backup server that has a recent one
 * @param saved the configurations in the backups that were read, by volume
 */
public record BackupSetup(
    @Nullable List<BackupJob> jobs,
    Map<String, NodeDefaults> nodes,
    Map<Datastore, ServerState> servers,
    Map<String, GuestConfig> saved) {

  /**
   * What applies on a node unless a job says otherwise. Each part is null if it is unknown.
   *
   * @param zone the time zone of schedules, and of the days and months that a retention counts
   * @param storage the storage in {@code /etc/vzdump.conf}; empty for a folder outside any storage
   * @param retention the value of {@code prune-backups} in that file
   * @param excludedPaths the values of {@code exclude-path} in that file. No option of a backup
   *     overrides them (pve-manager, PVE/VZDump.pm {@code new})
   */
  public record NodeDefaults(
      @Nullable ZoneId zone,
      @Nullable String storage,
      @Nullable String retention,
      @Nullable List<String> excludedPaths) {
    private static final NodeDefaults UNKNOWN = new NodeDefaults(null, null, null, null);
  }

  public BackupSetup {
    jobs = jobs == null ? null : List.copyOf(jobs);
    nodes = Map.copyOf(nodes);
  }

  public static BackupSetup of(@Nullable List<BackupJob> jobs) {
    return new BackupSetup(jobs, Map.of(), Map.of(), Map.of());
  }

  /** Returns null if there is no such job, or if the jobs can't be read. */
  public @Nullable BackupJob job(String id) {
    return jobs == null
        ? null
        : jobs.stream().filter(job -> job.id().equals(id)).findFirst().orElse(null);
  }

  public NodeDefaults on(String node) {
    return nodes.getOrDefault(node, NodeDefaults.UNKNOWN);
  }

  /** Returns the enabled jobs that select a guest; empty if the jobs can't be read. */
  public List<BackupJob> selecting(int vmid, @Nullable String pool, String node) {
    return jobs == null
        ? List.of()
        : jobs.stream().filter(job -> job.selection().covers(vmid, pool, node)).toList();
  }

  public List<BackupJob> selecting(ObservedGuest guest) {
    return selecting(guest.vmid(), guest.pool(), guest.node());
  }

  /** True if a job selects a guest by its VMID. */
  public boolean lists(int vmid) {
    return jobs != null && jobs.stream().anyMatch(job -> job.selection().lists(vmid));
  }

  /** Adds a job, or replaces the one with the same id. */
  public BackupSetup with(BackupJob job) {
    List<BackupJob> others = without(job.id()).jobs;
    return others == null
        ? this
        : withJobs(Stream.concat(others.stream(), Stream.of(job)).toList());
  }

  public BackupSetup without(String id) {
    return jobs == null
        ? this
        : withJobs(jobs.stream().filter(job -> !job.id().equals(id)).toList());
  }

  public BackupSetup withJobs(@Nullable List<BackupJob> others) {
    return new BackupSetup(others, nodes, servers, saved);
  }

  public BackupSetup withNodes(Map<String, NodeDefaults> read) {
    return new BackupSetup(jobs, read, servers, saved);
  }

  public BackupSetup withServers(Map<Datastore, ServerState> read) {
    return new BackupSetup(jobs, nodes, read, saved);
  }

  public BackupSetup withSaved(Map<String, GuestConfig> read) {
    return new BackupSetup(jobs, nodes, servers, read);
  }

  /** Returns null unless the storage is on a backup server that was read. */
  public @Nullable ServerState serverOf(@Nullable Storage storage) {
    Datastore place = servers.isEmpty() ? null : Datastore.of(storage);
    return place == null ? null : servers.get(place);
  }
}
