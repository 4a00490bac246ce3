package pivm.engine.rebuild;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.restore.DeviceNodes;
import pivm.engine.kinds.guest.restore.RebuildPlanner;
import pivm.engine.kinds.guest.restore.RestoreOptions;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.StartOrder;
import pivm.engine.orders.ClusterManager;
import pivm.engine.plan.pipeline.LostGuests;
import pivm.engine.plan.record.LostGuest;
import pivm.engine.plan.record.LostGuest.State;
import pivm.engine.plan.record.RebuildChoices;
import pivm.engine.rails.rebuild.GuestSource;
import pivm.engine.rails.restore.IntendedRestore;
import pivm.engine.rails.restore.UsableBackups;
import pivm.engine.request.Request;
import pivm.engine.store.OwnerOnly;
import pivm.proxmox.PoolList;
import pivm.proxmox.config.GuestConfig;

/** Brings the missing guests back, stopped: first those that others need. */
final class GuestRestores {
  private final Stages stages;
  private final ClusterManager manager;
  private final FormerCluster former;
  private final Survivors survivors;
  private final LastConfigs configs;
  private final Map<Integer, RebuildPlanner.Arrival> arrivals = new TreeMap<>();
  private final Map<String, Long> load = new TreeMap<>();

  /** The guests as they were, for as long as no step has touched them. */
  private final Map<Integer, LostGuest> untouched = new TreeMap<>();

  private final Path folder;
  private final Set<String> pools;

  GuestRestores(Stages stages, FormerCluster former, Survivors survivors) {
    this.stages = stages;
    this.manager = stages.manager();
    this.former = former;
    this.survivors = survivors;
    configs = new LastConfigs(former, survivors, stages.record().choices());
    pools = PoolList.read(manager.context().proxmox()).comments().keySet();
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
        untouched.put(guest.vmid(), guest);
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
    boolean failed = result.failures(guest.vmid()).findAny().isPresent();
    if (failed) {
      untouched.remove(guest.vmid());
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
    if (options != null && failed) {
      why.addAll(result.causes(guest.vmid()));
      why.addAll(survivors.older(guest.vmid(), options.backup()));
    }
    if (why.stream().anyMatch(one -> one.contains("--storage"))) {
      why.add(
          "for this guest alone: pivm guest restore "
              + guest.vmid()
              + " --storage NEW; if the storage is gone: pivm rebuild --storage OLD=NEW");
    }
    return untouched.getOrDefault(guest.vmid(), guest).in(State.MISSING, why);
  }

  private LostGuest decide(LostGuest guest) throws IOException {
    ObservedGuest present = survivors.inventory().guest(guest.vmid());
    if (present != null) {
      return new PresentGuests(configs, survivors, new LostGuests(manager.context().store()))
          .judge(guest, present);
    }
    String node =
        guest.node() != null
            ? stages.record().choices().node(guest.node())
            : Collections.min(load.entrySet(), Map.Entry.comparingByValue()).getKey();
    GuestConfig last = configs.last(guest);
    String text = last == null ? null : former.config(guest.vmid());
    var unread = new TreeSet<String>();
    return switch (survivors.source(guest, last, node, unread)) {
      case GuestSource.Disks(GuestConfig config) ->
          fromDisks(guest, node, text == null ? FormerCluster.text(config.values()) : text);
      case GuestSource.Backup backup -> fromBackup(guest, node, last, backup);
      case GuestSource.Nothing(String reason) ->
          guest.in(
              State.MISSING,
              Stream.of(
                      Stream.of(reason),
                      survivors.disks(guest.vmid(), node).stream()
                          .map(id ->
                              id
                                  + " has survived; to use it, create the guest in Proxmox and attach it"),
                      replicas(guest, last, node).stream())
                  .flatMap(lines -> lines)
                  .toList());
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

    OwnerOnly.replace(folder.resolve(guest.vmid() + ".conf"), configs.fitted(guest, node, config));
    if (firewall != null) {
      OwnerOnly.replace(folder.resolve(guest.vmid() + ".fw"), firewall);
    }
    arrive(guest, node, null);
    List<String> notes = new ArrayList<>();
    if (!config.equals(former.config(guest.vmid()))) {
      notes.add(
          "its configuration is its newest backup's, without snapshots and undeclared firewall rules");
    }
    notes.addAll(survivors.unattached(guest.vmid(), node, config));
    return guest.begun(LostGuest.DISKS, notes);
  }

  private LostGuest fromBackup(
      LostGuest guest, String home, @Nullable GuestConfig last, GuestSource.Backup backup)
      throws IOException {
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
    String node = survivors.reader(id, home);
    GuestConfig known = last == null ? backup.saved() : last;
    var disks = new SurvivingDisks(known, backup.saved(), survived(guest, known, node));
    List<String> doubts = doubts(guest, disks, home);
    if (!doubts.isEmpty() && choices.backup(guest.vmid()) == null && !guest.hasTriedBackup()) {
      doubts.add("if that is lost, add --backup " + id);
      return guest.in(State.UNKNOWN, doubts);
    }
    LostGuest arriving = guest.withDisks(disks.volumes(), disks.withheld());
    List<String> notes = disks.notes(guest.vmid());
    survived(guest, known, home).stream()
        .filter(one -> !disks.volumes().contains(one))
        .forEach(
            one -> notes.add(one + " still exists on " + home + ", which can't read its backup"));
    if (!guest.hasTriedBackup()) {
      notes.addAll(survivors.unattached(guest.vmid(), node, FormerCluster.text(known.values())));
    }
    notes.addAll(newerBackups(guest, backup));
    DesiredGuest entry = manager.declared().guests().guest(guest.vmid());
    if (backup.saved().value(GuestConfig.RAW) != null
        && !survivors.inventory().rights().everything()
        && !manager.context().shell().reaches(node)
        && (entry == null || RawLines.declared(entry) == null)) {
      notes.add("it lacks the raw lines in its backup, which only root can restore");
    }
    notes.addAll(new NewerSettings(known, backup.saved(), entry).notes());
    if (name != null && !guest.name().isEmpty() && !name.equalsIgnoreCase(guest.name())) {
      if (choices.backup(guest.vmid()) == null && !configs.describes(guest, backup.saved())) {
        return guest.in(
            State.MISSING,
            List.of(
                "the newest backup with its VMID may hold another guest, "
                    + name
                    + "; to restore it anyway, add --backup "
                    + id));
      }
      notes.add("in its backup, it is named " + name);
    }
    String storage = storage(backup.saved());
    String leftover = cloudInitVolume(guest, backup.saved(), storage, node);
    if (leftover != null) {
      return guest.in(
          State.MISSING,
          List.of(
              "its old cloud-init drive is in the way, and holds no data; remove it on "
                  + node
                  + ": pvesm free "
                  + leftover));
    }
    new NewerFirewalls(stages)
        .keep(guest, former.isNewerThanKit(backup.volume()) ? null : former.firewall(guest.vmid()));
    arrive(arriving, node, new RestoreOptions(id, storage, null, null, node, null));
    return arriving.begun(id, notes);
  }

  /**
   * Returns null for the backup's own storages. Proxmox would put the copy of a passed-through disk
   * on {@code local}.
   */
  private @Nullable String storage(GuestConfig saved) {
    List<GuestDisk> disks = IntendedRestore.disks(saved);
    List<String> own =
        disks.stream()
            .sorted(Comparator.comparing(disk -> !disk.key().equals("rootfs")))
            .map(GuestDisk::storage)
            .filter(Objects::nonNull)
            .toList();
    return own.stream()
        .map(id -> stages.record().choices().storages().get(id))
        .filter(Objects::nonNull)
        .findFirst()
        .or(() -> own.stream().filter(_ -> disks.stream().anyMatch(GuestDisk::isPath)).findFirst())
        .orElse(null);
  }

  /** Such a volume has a fixed name, so a restore fails if it has survived. */
  private @Nullable String cloudInitVolume(
      LostGuest guest, GuestConfig saved, @Nullable String storage, String node) {
    return IntendedRestore.disks(saved).stream()
        .filter(disk -> disk.setting() instanceof DiskSetting.CdRom)
        .map(disk -> (storage == null ? disk.storage() : storage) + ":")
        .flatMap(place ->
            survivors.disks(guest.vmid(), node).stream()
                .filter(id -> id.startsWith(place) && id.contains("-cloudinit")))
        .findFirst()
        .orElse(null);
  }

  private List<String> survived(LostGuest guest, @Nullable GuestConfig config, String node) {
    return config == null || guest.hasTriedBackup()
        ? guest.survived()
        : GuestSource.volumes(config).stream()
            .map(GuestDisk::volume)
            .filter(id -> survivors.survival(id, node) == GuestSource.Survival.SURVIVES)
            .toList();
  }

  /** Returns the reasons not to restore a guest yet: there may be data that its backup lacks. */
  private List<String> doubts(LostGuest guest, SurvivingDisks disks, String home) {
    List<String> doubts = new ArrayList<>();
    disks
        .unsaved()
        .filter(disk ->
            !disk.isPath()
                && survivors.survival(disk.volume(), home) == GuestSource.Survival.UNKNOWN)
        .forEach(disk ->
            doubts.add(
                home
                    + " can't read "
                    + disk.storage()
                    + ", which had "
                    + disk.key()
                    + ", and no backup has that disk"));
    former.replicationTargets(guest.vmid()).stream()
        .map(stages.record().choices()::node)
        .filter(node ->
            survivors.inventory().node(node) != null
                && GuestSource.volumes(disks.last()).stream()
                    .anyMatch(disk ->
                        survivors.survival(disk.volume(), node) == GuestSource.Survival.UNKNOWN))
        .forEach(node ->
            doubts.add(
                node
                    + " can't read the storage of its replica, which replication could delete later"));
    return doubts;
  }

  private List<String> newerBackups(LostGuest guest, GuestSource.Backup backup) {
    List<String> notes = new ArrayList<>();
    survivors.backups(guest.vmid()).stream()
        .filter(one -> one.created() > backup.volume().created() && !one.usableBackup())
        .forEach(one -> notes.add("the newer backup " + one.id() + " " + UsableBackups.flaw(one)));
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
            guest.pool() != null && pools.contains(guest.pool()) ? guest.pool() : null,
            restore,
            guest.withheld().keySet(),
            folder.toString()));
  }
}
