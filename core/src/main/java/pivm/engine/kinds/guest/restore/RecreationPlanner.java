package pivm.engine.kinds.guest.restore;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.GuestBasis;
import pivm.engine.kinds.guest.GuestPlanner;
import pivm.engine.kinds.guest.change.FileNotes;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.identity.GuestMatch;
import pivm.engine.model.identity.GuestMatches;
import pivm.engine.model.inventory.DiskKeeper;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ImageMark;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.HighAvailability;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.BootDevices;
import pivm.engine.model.operation.ContainerImageOperation;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Advice;
import pivm.engine.model.plan.ImageOffers;
import pivm.engine.model.plan.KindPlanner;
import pivm.engine.model.plan.MarkedNote;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanBasis;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.backup.LastBackup;
import pivm.engine.rails.backup.SnapshotReplication;
import pivm.engine.rails.prediction.PredictedState;
import pivm.engine.rails.restore.RightsAfterDestruction;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.RedactedValue;

/**
 * Plans the re-creation of a guest from its manifest, at a user's request. An existing guest is
 * backed up and destroyed first. When Proxmox destroys a guest, it destroys all of its volumes too,
 * so the data disks are first moved to a keeper (an empty guest created for this purpose). They are
 * moved back afterwards.
 */
public final class RecreationPlanner {
  private final int vmid;
  private final DesiredState desired;
  private final Inventory inventory;
  private final PlanOptions options;
  private final @Nullable ObservedGuest keeper;
  private final int spare;
  private final List<Step> steps = new ArrayList<>();
  private final TreeMap<Integer, PlanBasis> basis = new TreeMap<>();

  /** The declared boot order, if the new guest only gets it once it has its data disks. */
  private final List<String> bootDevices = new ArrayList<>();

  /**
   * @param inventory includes the configuration and snapshots of the guest and its keeper
   * @param spare an unused VMID for the keeper
   */
  public RecreationPlanner(
      int vmid, DesiredState desired, Inventory inventory, PlanOptions options, int spare) {
    this.vmid = vmid;
    this.desired = desired;
    this.inventory = inventory;
    this.options = options;
    this.keeper = DiskKeeper.of(vmid, inventory);
    this.spare = keeper == null ? spare : keeper.vmid();
  }

  public Plan plan(FormerTies ties) {
    DesiredGuest entry = desired.guest(vmid);
    if (entry == null || entry.power() == DesiredGuest.Power.ABSENT) {
      return refused(
          "it is not in any manifest",
          Advice.command("restore it from a backup", "pivm guest restore " + vmid));
    }
    if (entry.origin() instanceof Origin.Existing) {
      return refused(
          "its entry has no template to create it from",
          Advice.command(
              "add one, or restore the guest from a backup", "pivm guest restore " + vmid));
    }
    ObservedGuest old = inventory.guest(vmid);
    if (old != null && old.type() != entry.type()) {
      return refused(
          "it is not the "
              + entry.subject()
              + " that the manifest declares; use another vmid in its entry");
    }
    GuestMatch match = options.guests().of(vmid);
    if (old != null && !old.isRemnant() && match != null && match.fate().mayBeAnother()) {
      return refused(match.refusal(old));
    }
    String changing = old == null ? null : DataDisks.changing(old);
    if (changing != null) {
      return refused(
          "its shutdown would attach or detach " + changing + ", whose data would then be lost",
          Advice.command("let that pending change take effect first", "pivm guest reboot " + vmid));
    }
    var foreign =
        ForeignVolumes.of(
            KeptRawLines.in(withPasswords(entry, old), old, ties, options.files()), old, ties);
    DesiredGuest fresh = foreign.remainingEntry();
    UnfinishedRestore earlier = ties.unfinished();
    String home = old != null ? old.node() : earlier == null ? null : earlier.home();
    if (home != null && foreign.anyLocal(inventory)) {
      if (entry.node() != null && !home.equals(entry.node())) {
        return onAnotherNode(home, entry);
      }
      fresh = fresh.on(home);
    }
    HighAvailability ha = entry.ha();
    if (entry.power() == DesiredGuest.Power.UNMANAGED
        && (ha == null || ha.leavesAlone())
        && ran(old, ties)) {
      fresh = fresh.withPower(DesiredGuest.Power.RUNNING);
    }
    String refusal = foreign.refusal(inventory.rights());
    if (refusal != null) {
      return refused(refusal);
    }
    Map<String, DiskSetting.Attach> own = old == null ? Map.of() : DataDisks.of(old);
    var dataDisks = new TreeMap<>(keeper == null ? Map.of() : DataDisks.all(keeper));
    var cards = new KeptMacAddresses(old, earlier);
    if (entry.origin() instanceof Origin.Clone(int source, _)) {
      var kept = new TreeSet<>(own.keySet());
      kept.addAll(dataDisks.keySet());
      ObservedGuest template = inventory.guest(source);
      for (String key : kept) {
        if (template != null && template.value(key) != null) {
          return refused(
              "its data disk %s couldn't come back, because a clone of %s has a %1$s of its own; move that disk to another slot, or detach it"
                  .formatted(key, template.subject()));
        }
      }
      var settings = new TreeMap<>(fresh.settings());
      settings.keySet().removeAll(kept);
      if (template != null && inventory.rights().has("/vms/" + vmid, "VM.Config.Network")) {
        cards.inheritedFrom(template).forEach(settings::putIfAbsent);
      }
      // Proxmox refuses a boot order with a disk that is not back yet.
      if (settings.get(BootDevices.KEY) instanceof Setting.Value(String order)
          && BootDevices.of(order).stream().anyMatch(kept::contains)) {
        bootDevices.addAll(BootDevices.of(order));
        List<String> others = bootDevices.stream().filter(one -> !kept.contains(one)).toList();
        settings.compute(
            BootDevices.KEY,
            (_, _) -> others.isEmpty() ? null : Setting.of(BootDevices.order(others)));
      }
      fresh = fresh.withSettings(settings);
    }
    KindPlanner.Fragment creation = creation(fresh, old, earlier);
    if (creation.obstacles().isEmpty() && creation.steps().isEmpty()) {
      return refused(
          "it can't be planned now: "
              + creation.unknown().stream()
                  .map(UnreadPart::reason)
                  .collect(Collectors.joining("; ")));
    }
    if (!creation.obstacles().isEmpty()) {
      return Planner.refused(creation.obstacles(), creation.unknown());
    }
    for (String disk : own.keySet()) {
      if (keeper != null && dataDisks.containsKey(disk)) {
        return refused(
            keeper.subject()
                + " still holds the guest's "
                + disk
                + " from an interrupted attempt to re-create it, but the guest has another "
                + disk
                + " now; check which of the two disks has the data, and detach the other");
      }
    }
    dataDisks.putAll(own);
    List<String> before = List.of();
    ObservedGuest diskOwner = keeper != null && own.isEmpty() ? keeper : old;
    for (Step first : creation.steps().stream().filter(RecreationPlanner::prepares).toList()) {
      // Nothing is destroyed before the image and the files have arrived.
      steps.add(diskOwner == null || dataDisks.isEmpty() ? first : first.on(diskOwner.node()));
    }
    if (old != null) {
      String problem =
          replace(
              old,
              entry,
              own,
              ties.dependencies(old, inventory),
              earlier != null && earlier.hasLeft(old));
      if (problem != null) {
        return refused(problem);
      }
      String job = SnapshotReplication.awaited(old, inventory);
      if (job != null
          && steps.stream().anyMatch(one -> one.operation() instanceof Operation.DeleteSnapshot)) {
        return refused(SnapshotReplication.obstacle(job, old, inventory));
      }
      before = List.of(vmid + "/destroy");
    }
    basis.put(vmid, GuestBasis.of(vmid, old));
    if (keeper != null) {
      basis.put(keeper.vmid(), GuestBasis.of(keeper.vmid(), keeper));
    }

    List<Step> creationSteps =
        creation.steps().stream()
            .filter(step -> !prepares(step))
            .map(step -> step.with(inPool(cards.in(step.operation()), ties.pool(old))))
            .toList();
    if (diskOwner != null && !dataDisks.isEmpty()) {
      if (entry.node() != null && !diskOwner.node().equals(entry.node())) {
        return onAnotherNode(diskOwner.node(), entry);
      }
      if (creationSteps.stream().noneMatch(step -> step.operation() instanceof Operation.Migrate)) {
        creationSteps = creationSteps.stream().map(step -> step.on(diskOwner.node())).toList();
      }
    }
    make(entry.type(), creationSteps, before, dataDisks, foreign.attachment());
    boolean leavesHa =
        old != null && old.ha() != null && HighAvailability.NONE.equals(entry.compared().ha());
    var carryover =
        new Carryover(old, successor(creationSteps), leavesHa ? ties.withoutHa() : ties, inventory);
    var change = new RecreationChange(vmid, steps, inventory);
    List<String> notes =
        Stream.of(
                foreign.notes(),
                change.losses(entry, old, ties),
                KeptRawLines.notes(entry, old, ties),
                FileNotes.of(steps, null, inventory).stream().map(MarkedNote::text).toList(),
                carryover.notes(),
                leavesHa
                    ? List.of("it leaves HA and its HA rules, as its entry says")
                    : List.<String>of())
            .flatMap(List::stream)
            .toList();
    return Planner.ofOne(
        change.of(entry, creation.changes(), old, dataDisks, notes),
        carryover.added(vmid, steps),
        inventory,
        basis,
        "recreate " + vmid);
  }

  /** If no node has room for one more guest, it takes its own place again. */
  private KindPlanner.Fragment creation(
      DesiredGuest entry, @Nullable ObservedGuest old, @Nullable UnfinishedRestore earlier) {
    KindPlanner.Fragment planned =
        new GuestPlanner()
            .plan(new DesiredState(List.of(entry)), without(vmid), options.with(GuestMatches.NONE));
    String home = old != null ? old.node() : earlier == null ? null : earlier.home();
    return planned.obstacles().isEmpty() || entry.node() != null || home == null
        ? planned
        : creation(entry.on(home), old, earlier);
  }

  private Plan onAnotherNode(String home, DesiredGuest entry) {
    return refused(
        "its data disks are on %s, but its manifest specifies node %s; change the node to %1$s first"
            .formatted(home, entry.node()));
  }

  /** An import leaves out the values with passwords, so only the guest itself has them. */
  private static DesiredGuest withPasswords(DesiredGuest entry, @Nullable ObservedGuest old) {
    GuestConfig config = old == null ? null : old.config();
    if (config == null) {
      return entry;
    }
    var settings = new LinkedHashMap<>(entry.settings());
    ImageMark.without(config)
        .nextValues()
        .forEach((key, value) -> {
          if (entry.ignored().contains(key)
              && RedactedValue.hasPassword(key, value)
              && !(settings.get(key) instanceof Setting.Value)) {
            settings.put(key, Setting.of(value));
          }
        });
    return entry.withSettings(settings);
  }

  /** The guest stays in its pool, unless its entry names another one. */
  private static Operation inPool(Operation operation, @Nullable String pool) {
    if (pool != null && operation instanceof Operation.Create create) {
      var parameters = new TreeMap<>(create.parameters());
      parameters.putIfAbsent("pool", Setting.of(pool));
      return new Operation.Create(create.type(), create.vmid(), parameters);
    }
    return operation instanceof Operation.Clone clone && clone.pool() == null
        ? new Operation.Clone(
            clone.type(),
            clone.vmid(),
            clone.source(),
            clone.full(),
            clone.name(),
            clone.target(),
            clone.storage(),
            clone.format(),
            pool,
            clone.snapshot(),
            clone.description())
        : operation;
  }

  private Carryover.Successor successor(List<Step> creationSteps) {
    var storages = new TreeSet<String>();
    String node = creationSteps.getFirst().node();
    for (Step step : creationSteps) {
      if (step.operation() instanceof Operation.Create create) {
        var config =
            new GuestConfig(
                create.type(),
                new TreeMap<>(Setting.values(create.parameters())),
                new TreeMap<>(),
                null);
        GuestDisk.of(config).stream()
            .map(GuestDisk::storage)
            .filter(Objects::nonNull)
            .forEach(storages::add);
      } else if (step.operation() instanceof Operation.Clone clone) {
        node = Objects.requireNonNullElse(clone.target(), node);
        Stream.ofNullable(clone.storage()).forEach(storages::add);
      } else if (step.operation() instanceof Operation.Migrate move) {
        node = move.target();
        storages.addAll(move.storages().values());
      }
    }
    boolean runs = creationSteps.stream().anyMatch(Carryover::startsGuest);
    return new Carryover.Successor(
        node,
        RightsAfterDestruction.pool(vmid, creationSteps),
        storages,
        false,
        runs,
        VolumeNaming.MIXED);
  }

  private Plan refused(String why) {
    return refused(why, Advice.NONE);
  }

  private Plan refused(String why, Advice advice) {
    return refused(new Obstacle(inventory.subject(vmid, desired.guest(vmid)), why, advice));
  }

  private Plan refused(Obstacle obstacle) {
    return Planner.refused(List.of(obstacle), inventory.unknown());
  }

  /** True if the guest runs, or is owed a start. */
  private static boolean ran(@Nullable ObservedGuest old, FormerTies ties) {
    return (old != null && old.running()) || ties.owesStart();
  }

  private Inventory without(int gone) {
    var others = new TreeMap<>(inventory.guests());
    return others.remove(gone) == null
        ? inventory
        : inventory
            .withGuests(others)
            .withRights(RightsAfterDestruction.of(inventory.rights(), gone, null));
  }

  private Step add(
      int guest, String name, Operation operation, String node, long memory, List<String> after) {
    var step = new Step(guest + "/" + name, after, operation, node).withMemory(memory);
    steps.add(step);
    return step;
  }

  /**
   * Backs up the existing guest and destroys it.
   *
   * @param halfMade true if an interrupted attempt has made it. A restore must then pass over its
   *     backup
   * @return why that is impossible; null if it is possible
   */
  private @Nullable String replace(
      ObservedGuest old,
      DesiredGuest entry,
      Map<String, DiskSetting.Attach> dataDisks,
      Dependencies served,
      boolean halfMade) {
    LastBackup backup =
        halfMade
            ? LastBackup.beforeRestore(old, served, options.policy())
            : LastBackup.of(old, served, options.policy());
    if (backup.problem() != null) {
      return backup.problem();
    }
    GuestType type = old.type();
    String node = old.node();
    List<String> last = steps.stream().map(Step::id).toList();
    if (old.running()) {
      var shutdown = new Operation.Shutdown(type, vmid, options.shutdownTimeoutSeconds());
      last = List.of(add(vmid, "shutdown", shutdown, node, -old.maxMemory(), last).id());
    }
    if (backup.operation() != null) {
      last = List.of(add(vmid, "backup", backup.operation(), node, 0, last).id());
    }
    List<Snapshot> snapshots = Objects.requireNonNullElse(old.snapshots(), List.of());
    // A snapshot would stay on another owner's volume, and be in the way of the next one.
    if (!dataDisks.isEmpty() || GuestDisk.of(old).stream().anyMatch(one -> one.isForeignTo(vmid))) {
      for (Snapshot snapshot : snapshots) {
        if (OwnSnapshot.isOrScheduled(vmid, snapshot)) {
          var remove = new Operation.DeleteSnapshot(type, vmid, snapshot.name(), false);
          String name = OwnSnapshot.removalStep(vmid, snapshot);
          last = List.of(add(vmid, name, remove, node, 0, last).id());
        }
      }
    }
    if (!dataDisks.isEmpty()) {
      Operation.Create createKeeper = keeper == null ? keeper(entry, old.pool(), dataDisks) : null;
      if (keeper == null && createKeeper == null) {
        return "its data disks "
            + String.join(", ", dataDisks.keySet())
            + " can't be kept, because there is no template file to create a temporary container for them; move the disks to another container first (pct move-volume)";
      }
      for (Snapshot snapshot : snapshots) {
        if (!OwnSnapshot.isOrScheduled(vmid, snapshot)) {
          return "its snapshot "
              + snapshot.name()
              + " includes the data disks "
              + String.join(", ", dataDisks.keySet())
              + "; delete the snapshot first: pivm snapshot "
              + vmid
              + " "
              + snapshot.name()
              + " --delete";
        }
      }
      if (createKeeper != null) {
        basis.put(spare, GuestBasis.of(spare, null));
        last = List.of(add(spare, "create", createKeeper, node, 0, last).id());
      }
      for (String disk : dataDisks.keySet()) {
        var reassign = new Operation.HandOver(type, vmid, disk, spare);
        last = List.of(add(vmid, "keep-" + disk, reassign, node, 0, last).id());
      }
    }
    add(vmid, "destroy", Carryover.destroy(old, inventory), node, 0, last);
    return null;
  }

  /**
   * Returns the operation that creates the keeper, the empty guest that holds the data disks.
   * Returns null if the keeper must be a container and no template file is available.
   */
  private Operation.@Nullable Create keeper(
      DesiredGuest entry, @Nullable String pool, Map<String, DiskSetting.Attach> dataDisks) {

    String template = entry.origin() instanceof Origin.ContainerTemplate(String file) ? file : null;
    if (options.images().of(vmid) instanceof ImageOffers.Current current) {
      template = options.images().pull(vmid, current).archive();
    }
    return entry.type() == GuestType.LXC && template == null
        ? null
        : KeeperSteps.creation(
            spare,
            DiskKeeper.name(vmid),
            template,
            dataDisks.values().iterator().next().storage(),
            pool,
            inventory.rights());
  }

  /** Plans the steps that create the new guest and reattach its data disks before it starts. */
  private void make(
      GuestType type,
      List<Step> creationSteps,
      List<String> before,
      Map<String, DiskSetting.Attach> dataDisks,
      Operation.Configure attachment) {
    List<String> predecessors = new ArrayList<>(before);
    List<Step> starts = new ArrayList<>();
    for (Step step : creationSteps) {
      // The data disks are reattached before the guest starts. Any steps that come after the start
      // stay after it.
      if (Carryover.startsGuest(step) || !starts.isEmpty()) {
        starts.add(step);
        continue;
      }
      Operation operation =
          step.operation() instanceof Operation.Create create
              ? empty(create, dataDisks)
              : step.operation();
      SortedSet<String> after = new TreeSet<>(step.after());
      after.addAll(before);
      steps.add(step.with(operation).withAfter(after));
      predecessors.add(step.id());
    }
    String node = creationSteps.getLast().node();
    if (!attachment.set().isEmpty()) {
      predecessors.add(add(vmid, Step.ATTACH, attachment, node, 0, List.copyOf(predecessors)).id());
    }
    for (String disk : dataDisks.keySet()) {
      var reassign = new Operation.HandOver(type, spare, disk, vmid);
      predecessors.add(
          add(spare, "return-" + disk, reassign, node, 0, List.copyOf(predecessors)).id());
    }
    if (!bootDevices.isEmpty()) {
      ObservedGuest made = PredictedState.after(inventory, steps, Instant.EPOCH).guest(vmid);
      bootDevices.removeIf(
          one -> !dataDisks.containsKey(one) && (made == null || made.value(one) == null));
      var order =
          new TreeMap<>(Map.of(BootDevices.KEY, Setting.of(BootDevices.order(bootDevices))));
      var boot = new Operation.Configure(type, vmid, order, new TreeSet<>());
      predecessors.add(add(vmid, "boot-order", boot, node, 0, List.copyOf(predecessors)).id());
    }
    if (keeper != null || !dataDisks.isEmpty()) {
      add(spare, "destroy", new Operation.Destroy(type, spare), node, 0, List.copyOf(predecessors));
    }
    for (Step start : starts) {
      var after = new TreeSet<>(start.after());
      if (Carryover.startsGuest(start)) {
        after.addAll(predecessors);
      }
      steps.add(start.withAfter(after));
    }
  }

  private static Operation.Create empty(
      Operation.Create create, Map<String, DiskSetting.Attach> dataDisks) {
    var parameters = new TreeMap<>(create.parameters());
    parameters.keySet().removeAll(dataDisks.keySet());
    return new Operation.Create(create.type(), create.vmid(), parameters);
  }

  private static boolean prepares(Step step) {
    return step.operation() instanceof ContainerImageOperation.PullImage
        || step.operation() instanceof GuestFileOperation.PutFile;
  }
}
