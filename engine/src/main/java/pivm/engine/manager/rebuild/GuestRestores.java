package pivm.engine.manager.rebuild;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.restore.DeviceNodes;
import pivm.engine.kinds.guest.restore.RebuildPlanner;
import pivm.engine.kinds.guest.restore.RestoreOptions;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.rebuild.LostGuest.State;
import pivm.engine.manager.request.Request;
import pivm.engine.model.inventory.GuestIdentity;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.StartOrder;
import pivm.engine.model.operation.RebuildOperation;
import pivm.engine.rails.GuestDisk;
import pivm.engine.rails.rebuild.GuestSource;
import pivm.engine.rails.restore.IntendedRestore;
import pivm.engine.rails.restore.UsableBackups;
import pivm.engine.store.OwnerOnly;
import pivm.proxmox.ApiCall;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.GuestConfigFile;

/** Brings the missing guests back, stopped: first those that others need. */
final class GuestRestores {
  private final Stages stages;
  private final ClusterManager manager;
  private final FormerCluster former;
  private final Survivors survivors;
  private final Map<Integer, RebuildPlanner.Arrival> arrivals = new TreeMap<>();
  private final Map<String, Long> load = new TreeMap<>();
  private final Path folder;
  private final Set<String> pools;

  GuestRestores(Stages stages, FormerCluster former, Survivors survivors) {
    this.stages = stages;
    this.manager = stages.manager();
    this.former = former;
    this.survivors = survivors;
    pools =
        manager.context().proxmox().call(ApiCall.get("/pools")).objects().stream()
            .map(row -> row.text("poolid", ""))
            .collect(Collectors.toSet());
    folder = manager.context().store().downloads().resolve("rebuild");
    survivors.inventory().nodes().keySet().forEach(node -> load.put(node, 0L));
    survivors.inventory().guests().values().forEach(one -> load.merge(one.node(), 1L, Long::sum));
  }

  void run() throws IOException, InterruptedException {
    for (SortedSet<Integer> wave :
        StartOrder.of(manager.declared().guests())
            .waves(stages.record().vmids(LostGuest::isAwaited))) {
      List<LostGuest> decided = new ArrayList<>();
      for (LostGuest guest : stages.record().guests(one -> wave.contains(one.vmid()))) {
        decided.add(decide(guest));
      }
      stages.keep(decided);
      while (!arrivals.isEmpty()) {
        StageResult result =
            stages.apply(
                "Guests",
                new Request.Rebuild(RebuildPlanner.bringing(List.copyOf(arrivals.values()))));
        SortedSet<Integer> well = result.outcome().wellDone(new TreeSet<>(arrivals.keySet()));
        stages.keep(
            stages.record().guests(one -> arrivals.containsKey(one.vmid())).stream()
                .map(one -> after(one, well.contains(one.vmid()), result))
                .toList());
      }
    }
  }

  private LostGuest after(LostGuest guest, boolean done, StageResult result) {
    RebuildPlanner.Arrival tried = Objects.requireNonNull(arrivals.remove(guest.vmid()));
    if (done) {
      return guest.in(State.RESTORED, guest.notes());
    }
    RestoreOptions options = tried.restore();
    if (options != null
        && options.skipFiles() == null
        && result.failures(guest.vmid()).anyMatch(one -> DeviceNodes.areOnlyFailure(one.log()))) {
      arrive(guest, tried.node(), options.skippingFiles());
      return guest.noting(
          "it lacks the backup's device nodes, which an unprivileged container can't have");
    }
    List<String> why = new ArrayList<>(result.problems(guest.vmid()));
    if (why.isEmpty() && result.gaveUp()) {
      arrivals.put(guest.vmid(), tried);
      return guest;
    }
    if (options != null && result.failures(guest.vmid()).findAny().isPresent()) {
      why.addAll(survivors.older(guest.vmid(), options.backup()));
    }
    return guest.in(State.MISSING, why);
  }

  private LostGuest decide(LostGuest guest) throws IOException {
    ObservedGuest present = survivors.inventory().guest(guest.vmid());
    if (present != null) {
      return existing(guest, present);
    }
    String node =
        guest.node() != null
            ? stages.record().choices().node(guest.node())
            : Collections.min(load.entrySet(), Map.Entry.comparingByValue()).getKey();
    String text = former.config(guest.vmid());
    GuestConfig last =
        text == null
            ? null
            : GuestConfigFile.read(guest.type(), text.getBytes(StandardCharsets.UTF_8)).config();
    var unread = new TreeSet<String>();
    return switch (survivors.source(guest, last, node, unread)) {
      case GuestSource.Disks(GuestConfig config) ->
          fromDisks(guest, node, text == null ? FormerCluster.text(config.values()) : text);
      case GuestSource.Backup backup -> fromBackup(guest, node, last, backup);
      case GuestSource.Nothing(String reason) ->
          guest.in(
              State.MISSING,
              Stream.concat(Stream.of(reason), replicas(guest, last, node).stream()).toList());
      case GuestSource.Unknown(String reason) -> unknown(guest, reason, node, unread);
    };
  }

  private List<String> replicas(LostGuest guest, @Nullable GuestConfig config, String home) {
    return (config == null ? List.<String>of() : survivors.replicas(config, home))
        .stream()
            .map(other ->
                "%1$s has copies of its disks; to use them, copy them to %2$s, or add --node %3$s=%1$s"
                    .formatted(other, home, Objects.requireNonNullElse(guest.node(), home)))
            .toList();
  }

  private static LostGuest existing(LostGuest guest, ObservedGuest present) {
    GuestConfig config = present.config();
    if (config == null) {
      return guest.noting("it can't be read on " + present.node());
    }
    if (present.isBeingCreated() || RebuildOperation.ClearRemnant.isRemnant(config)) {
      return guest.in(
          State.MISSING,
          List.of(
              "it is only half restored; once no task works on it, remove it on %s: %2$s unlock %3$d; %2$s destroy %3$d"
                  .formatted(present.node(), present.type().command(), guest.vmid())));
    }
    return guest.state() == State.BEGUN
        ? guest.in(State.RESTORED, guest.notes())
        : guest.in(State.KEPT, List.of(present.subject() + " has its VMID, and was left as it is"));
  }

  private LostGuest unknown(LostGuest guest, String reason, String node, SortedSet<String> unread) {
    if (!unread.isEmpty()) {
      return guest.in(
          State.UNKNOWN,
          unread.stream()
              .map(id ->
                  node
                      + " can't read "
                      + id
                      + ", which had its disks; if that storage is lost, add --storage "
                      + id
                      + "=NEW")
              .toList());
    }
    return survivors.backups(guest.vmid()).isEmpty()
        ? guest.in(State.UNKNOWN, List.of(reason))
        : guest.in(
            State.MISSING,
            Stream.concat(
                    Stream.of(reason),
                    survivors
                        .older(guest.vmid(), stages.record().choices().backup(guest.vmid()))
                        .stream())
                .toList());
  }

  private LostGuest fromDisks(LostGuest guest, String node, String config) throws IOException {
    if (!manager.context().shell().reaches(node)) {
      return guest.in(
          State.MISSING,
          List.of(
              "its disks have survived, and only root on a node can attach them; rebuild there, or choose a backup with --backup"));
    }
    String firewall = former.firewall(guest.vmid());
    OwnerOnly.makeFolder(folder);
    // The task that held a lock was lost with the cluster.
    OwnerOnly.replace(
        folder.resolve(guest.vmid() + ".conf"), config.replaceAll("(?m)^lock:.*\n", ""));
    if (firewall != null) {
      OwnerOnly.replace(folder.resolve(guest.vmid() + ".fw"), firewall);
    }
    arrive(guest, node, null);
    List<String> notes = new ArrayList<>();
    if (former.config(guest.vmid()) == null) {
      notes.add(
          "its configuration is its newest backup's, without snapshots and undeclared firewall rules");
    }
    List<String> named = List.of(config.split("[\\s,=]+"));
    survivors.disks(guest.vmid(), node).stream()
        .filter(id -> !named.contains(id))
        .forEach(id -> notes.add(id + " isn't attached, and may be newer than its configuration"));
    return guest.begun(LostGuest.DISKS, notes);
  }

  private LostGuest fromBackup(
      LostGuest guest, String home, @Nullable GuestConfig last, GuestSource.Backup backup) {
    String id = backup.volume().id();
    RebuildChoices choices = stages.record().choices();
    List<String> replicas =
        new ArrayList<>(replicas(guest, last == null ? backup.saved() : last, home));
    if (!replicas.isEmpty() && choices.backup(guest.vmid()) == null && !guest.hasTriedBackup()) {
      // See pve-manager, PVE/CLI/pvesr.pm prepare_local_job.
      replicas.add(
          "its backup may be older, and replication can then delete the copies; to restore it anyway, add --backup "
              + id);
      return guest.in(State.MISSING, replicas);
    }
    String name = backup.saved().name();
    List<String> notes = gaps(guest, home, last == null ? backup.saved() : last, backup);
    if (name != null && !guest.name().isEmpty() && !name.equalsIgnoreCase(guest.name())) {
      if (last != null
          && choices.backup(guest.vmid()) == null
          && !GuestIdentity.of(guest.type(), last, guest.name())
              .equals(GuestIdentity.of(guest.type(), backup.saved(), name))) {
        return guest.in(
            State.MISSING,
            List.of(
                "the newest backup with its VMID holds another guest, "
                    + name
                    + "; to restore it anyway, add --backup "
                    + id));
      }
      notes.add("in its backup, it is named " + name);
    }
    String storage =
        IntendedRestore.disks(backup.saved()).stream()
            .map(disk -> choices.storages().get(String.valueOf(disk.storage())))
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
    String node = survivors.reader(id, home);
    arrive(guest, node, new RestoreOptions(id, storage, null, null, node, null));
    return guest.begun(id, notes);
  }

  private List<String> gaps(
      LostGuest guest, String home, GuestConfig last, GuestSource.Backup backup) {
    List<String> notes = new ArrayList<>();
    List<String> saved =
        GuestDisk.of(backup.saved()).stream()
            .filter(GuestDisk::inBackup)
            .map(GuestDisk::key)
            .toList();
    for (GuestDisk disk : GuestDisk.of(last)) {
      if (!saved.contains(disk.key())) {
        notes.add("the data of " + disk.key() + " isn't in its backup");
      }
      if (!disk.isPath()
          && survivors.survival(disk.volume(), home) == GuestSource.Survival.SURVIVES) {
        notes.add(disk.volume() + " still exists, and isn't attached");
      }
    }
    survivors.backups(guest.vmid()).stream()
        .filter(one -> one.created() > backup.volume().created() && !one.usableBackup())
        .forEach(one -> notes.add("the newer backup " + one.id() + " " + UsableBackups.flaw(one)));
    survivors
        .unlisted()
        .forEach(id -> notes.add(id + " can't be listed, and may have a newer backup"));
    return notes;
  }

  private void arrive(LostGuest guest, String node, @Nullable RestoreOptions restore) {
    load.computeIfPresent(node, (_, guests) -> guests + 1);
    arrivals.put(
        guest.vmid(),
        new RebuildPlanner.Arrival(
            guest.type(),
            guest.vmid(),
            node,
            pools.contains(guest.pool()) ? guest.pool() : null,
            restore,
            folder.toString()));
  }
}
