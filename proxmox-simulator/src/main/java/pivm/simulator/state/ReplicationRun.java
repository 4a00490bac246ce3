package pivm.simulator.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.simulator.state.ReplicableVolumes.Mode;

/** One run of a replication job (pve-guest-common, Replication.pm; pve-manager, CLI/pvesr.pm). */
final class ReplicationRun {
  private final Cluster cluster;
  private final Guest guest;
  private final ReplicationJob job;
  private final Replication.State state;
  private final Consumer<String> log;

  ReplicationRun(
      Cluster cluster,
      Guest guest,
      ReplicationJob job,
      Replication.State state,
      Consumer<String> log) {
    this.cluster = cluster;
    this.guest = guest;
    this.job = job;
    this.state = state;
    this.log = log;
  }

  /** Brings the replicas up to date, and returns the guest's volumes that were sent. */
  List<Volume> replicate(long startSeconds) {
    var volumes = volumes(Mode.REFUSE);
    connect();
    if (volumes.isEmpty()) {
      throw failedOnTarget("no volumes specified");
    }
    Set<String> storages = new TreeSet<>();
    for (var volume : volumes) {
      cluster.storages().active(volume.storage, guest.node());
      try {
        cluster.storages().active(volume.storage, job.target());
      } catch (ApiError e) {
        throw failedOnTarget(e.text());
      }
      storages.add(volume.storage);
    }
    removeReplicasExcept(volumes, storages);
    checkBases(volumes);
    state.storages = storages;

    String name = job.snapshotPrefix() + startSeconds + "__";
    for (var volume : volumes) {
      log.accept("create snapshot '" + name + "' on " + volume.id());
      cluster.storages().snapshot(volume, name);
    }
    try {
      log.accept("using secure transmission, rate limit: none");
      volumes.forEach(volume -> send(volume, name));
    } catch (ApiError e) {
      volumes.forEach(volume -> volume.deleteSnapshot(name));
      throw e;
    }
    for (var volume : volumes) {
      deleteSnapshotsExcept(volume, name);
      var replica = replicaOf(volume);
      if (replica != null) {
        deleteSnapshotsExcept(replica, name);
      }
    }
    return volumes;
  }

  /** Deletes what the job has created. The replicas only go if the removal is {@code full}. */
  void cleanUp(String mode) {
    var volumes = volumes(Mode.CLEAN_UP);
    log.accept("start job removal - mode '" + mode + "'");
    if (mode.equals("full") && !job.target().equals(guest.node())) {
      connect();
      Set<String> storages = new TreeSet<>();
      volumes.forEach(volume -> storages.add(volume.storage));
      removeReplicasExcept(List.of(), storages);
    }
    volumes.forEach(volume -> deleteSnapshotsExcept(volume, ""));
    log.accept("job removed");
  }

  private List<Volume> volumes(Mode mode) {
    var volumes = ReplicableVolumes.of(cluster, guest, mode);
    log.accept(
        "guest => "
            + guest.kind().label()
            + " "
            + guest.vmid()
            + ", running => "
            + (guest.isRunning() ? 1 : 0));
    log.accept("volumes => " + String.join(",", volumes.stream().map(Volume::id).toList()));
    return volumes;
  }

  private void connect() {
    var target = cluster.node(job.target());
    if (!target.isOnline()) {
      throw failedOnTarget(
          "ssh: connect to host " + target.address() + " port 22: No route to host");
    }
  }

  /** The cause of a failure on the target only appears in the log. */
  private ApiError failedOnTarget(String cause) {
    log.accept("(remote_prepare_local_job) " + cause);
    return ApiError.die(
        "command '"
            + ssh()
            + " pvesr prepare-local-job "
            + job.id()
            + " --last_sync "
            + state.lastSync
            + "' failed: exit code 255");
  }

  private String ssh() {
    return "/usr/bin/ssh -e none -o 'BatchMode=yes' -o 'HostKeyAlias="
        + job.target()
        + "' root@"
        + cluster.node(job.target()).address()
        + " --";
  }

  /** A volume on the target is stale if it has a snapshot of this job and isn't sent any more. */
  private void removeReplicasExcept(List<Volume> wanted, Set<String> storages) {
    for (var replica : cluster.storages().ownedBy(job.target(), guest.vmid())) {
      if ((storages.contains(replica.storage) || state.storages.contains(replica.storage))
          && wanted.stream().noneMatch(volume -> volume.id().equals(replica.id()))
          && job.hasSnapshotOn(replica)) {
        log.accept(
            "(remote_prepare_local_job) "
                + job.id()
                + ": delete stale volume '"
                + replica.id()
                + "'");
        cluster.storages().free(cluster.storages().get(replica.storage), job.target(), replica);
      }
    }
  }

  private void checkBases(List<Volume> volumes) {
    List<String> missing = new ArrayList<>();
    for (var volume : volumes) {
      if (replicaOf(volume) != null && base(volume) == null) {
        missing.add(volume.id());
      }
    }
    if (!missing.isEmpty()) {
      throw ApiError.die(
          "No common base snapshot on volume(s) "
              + String.join(",", missing)
              + "\nPlease remove the problematic volume(s) from the replication target or delete"
              + " and re-create the whole job "
              + job.id());
    }
  }

  /** The latest snapshot of Proxmox's own that both sides have; an equal name isn't enough. */
  private @Nullable String base(Volume volume) {
    var replica = replicaOf(volume);
    for (var snapshot : volume.snapshots().reversed()) {
      boolean known =
          snapshot.isForReplication() || guest.config().snapshot(snapshot.name()) != null;
      if (known && replica != null && replica.snapshots().contains(snapshot)) {
        return snapshot.name();
      }
    }
    return null;
  }

  private @Nullable Volume replicaOf(Volume volume) {
    return cluster.storages().find(job.target(), volume.id());
  }

  private void send(Volume volume, String name) {
    var base = base(volume);
    log.accept(
        base == null
            ? "full sync '" + volume.id() + "' (" + name + ")"
            : "incremental sync '" + volume.id() + "' (" + base + " => " + name + ")");
    var space = cluster.storages().get(volume.storage).space(job.target());
    var old = replicaOf(volume);
    if (space.available() <= Math.max(0, volume.used - (old == null ? 0 : old.used))) {
      log.accept(
          "cannot receive "
              + (base == null ? "new filesystem" : "incremental")
              + " stream: out of space");
      throw ApiError.die(
          "command 'set -o pipefail && pvesm export "
              + volume.id()
              + " zfs - -with-snapshots 1"
              + " -snapshot "
              + name
              + " | "
              + ssh()
              + " pvesm import "
              + volume.id()
              + " zfs - -with-snapshots 1 -snapshot "
              + name
              + " -allow-rename 0' failed: exit code 255");
    }
    if (old != null) {
      space.remove(old);
    }
    space.add(volume.replica());
    log.accept("successfully imported '" + volume.id() + "'");
  }

  private void deleteSnapshotsExcept(Volume volume, String kept) {
    for (var snapshot : volume.snapshots()) {
      if (snapshot.name().startsWith(job.snapshotPrefix()) && !snapshot.name().equals(kept)) {
        volume.deleteSnapshot(snapshot.name());
      }
    }
  }
}
