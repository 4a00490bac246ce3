package pivm.engine.rails.prediction;

import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.access.AccessDraft;
import pivm.engine.model.access.AccessState;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.model.inventory.HaResource;
import pivm.engine.model.inventory.HostingFacts;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.inventory.ReplicationJob;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.StorageDefinition;
import pivm.engine.model.manifest.HighAvailability;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.CommandRun;
import pivm.engine.model.operation.CommitOperation;
import pivm.engine.model.operation.ContainerImageOperation;
import pivm.engine.model.operation.DrainOperation;
import pivm.engine.model.operation.FileSystemGrowth;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.operation.GuestAttachment;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.HealthOperation;
import pivm.engine.model.operation.HostOperation;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.model.operation.LockRemoval;
import pivm.engine.model.operation.MaintenanceOperation;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.OperationCalls;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.operation.PowerOperation;
import pivm.engine.model.operation.ReattachOperation;
import pivm.engine.model.operation.RebuildOperation;
import pivm.engine.model.operation.RehearsalOperation;
import pivm.engine.model.operation.ReplicationRun;
import pivm.engine.model.operation.SetupHandOver;
import pivm.engine.model.operation.SetupOperation;
import pivm.engine.model.operation.SetupSeal;
import pivm.engine.model.operation.SetupTakeBack;
import pivm.engine.model.operation.SystemChange;
import pivm.engine.model.operation.VolumeDeletion;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.SnapshotTree;
import pivm.engine.rails.move.MoveChecker;
import pivm.engine.rails.move.StorageChange;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;

/**
 * The state of the cluster after some steps. This is where each operation states its effect. What
 * can't be predicted, such as the firewall in a backup, becomes unknown. Not thread-safe.
 */
public final class PredictedState {
  /** Parameters of a creation that are not part of the new guest's configuration. */
  private static final Set<String> NOT_KEPT =
      Set.of(
          "ostemplate",
          "storage",
          "pool",
          "start",
          "password",
          "ssh-public-keys",
          "unique",
          "archive",
          "restore",
          "force",
          "live-restore",
          "allow-identity-mismatch",
          "ignore-unpack-errors");

  private final Inventory before;
  private final Instant now;

  /** Null if the firewall wasn't read. */
  private final @Nullable FirewallEffects firewall;

  /** The guests that differ from the observed ones; empty if a guest is gone. */
  private final Map<Integer, Optional<ObservedGuest>> guests = new HashMap<>();

  private final Map<String, List<ApiCall>> staged = new HashMap<>();

  /** Null until a step is applied, and if the permissions weren't read. */
  private @Nullable AccessDraft access;

  private Cluster cluster;
  private HostingFacts hosting;
  private SortedMap<String, Node> nodes;
  private SortedMap<String, Storage> storages;

  public PredictedState(Inventory before, Instant now) {
    this.before = before;
    this.now = now;
    firewall = before.firewall() == null ? null : new FirewallEffects(before.firewall());
    cluster = before.cluster();
    nodes = before.nodes();
    hosting = before.hosting();
    storages = before.storages();
  }

  /** Returns the state after the steps, in their order. */
  public static Inventory after(Inventory before, Collection<Step> steps, Instant now) {
    var state = new PredictedState(before, now);
    steps.forEach(state::apply);
    return state.inventory();
  }

  public @Nullable ObservedGuest guest(int vmid) {
    Optional<ObservedGuest> changed = guests.get(vmid);
    return changed == null ? before.guest(vmid) : changed.orElse(null);
  }

  public Inventory inventory() {
    var all = new TreeMap<>(before.guests());
    guests.forEach(
        (vmid, guest) -> guest.ifPresentOrElse(one -> all.put(vmid, one), () -> all.remove(vmid)));
    return before
        .with(
            cluster,
            nodes,
            all,
            storages,
            cluster.haRules().equals(before.cluster().haRules())
                ? hosting
                : AvailabilityEffects.withRulesRevived(hosting, cluster, nodes.size()))
        .withAccess(access())
        .withFirewall(firewall == null ? null : firewall.state());
  }

  /**
   * Adds the effect of a step.
   *
   * @return the VMIDs of the guests that it changes
   */
  public Set<Integer> apply(Step step) {
    if (firewall != null) {
      firewall.apply(step.operation());
    }
    hosting = RawLineEffects.after(step, hosting);
    Set<Integer> changed = change(step);
    if (before.access() != null) {
      access = access == null ? new AccessDraft(before.access()) : access;
      AccessEffects.apply(step, guest(step.vmid()), access);
    }
    return changed;
  }

  /** Returns null if the permissions weren't read. */
  public @Nullable AccessState access() {
    return access == null ? before.access() : access.state();
  }

  private Set<Integer> change(Step step) {
    return switch (step.operation()) {
      case Operation.Call call -> call(call, step.node());
      case Work work -> work(work, step.node());
    };
  }

  private Set<Integer> call(Operation.Call call, String node) {
    int vmid = call.vmid();
    return switch (call) {
      case Operation.Create create -> created(create, node);
      case Operation.Clone clone -> cloned(clone, node);
      case Operation.Destroy destroy -> destroyed(destroy);
      case Operation.Configure change -> configure(vmid, config -> configured(config, change));
      case Operation.Resize resize ->
          configure(vmid, config -> config.resize(resize.disk(), resize.bytes()));
      case Operation.MoveDisk move ->
          configure(vmid, config -> config.move(move.disk(), move.storage()));
      case Operation.SetDiskOptions options ->
          configure(vmid, config -> configured(config, options.on(config.config())));
      case Operation.HandOver handOver -> handedOver(handOver);
      case Operation.DeleteVolume delete -> configure(vmid, config -> config.remove(delete.key()));
      case Operation.TakeSnapshot take -> change(vmid, guest -> snapshotTaken(guest, take));
      case Operation.DeleteSnapshot delete ->
          change(vmid, guest -> snapshotDeleted(guest, delete.name()));
      case Operation.Rollback rollback -> change(vmid, guest -> rolledBack(guest, rollback.name()));

      case Operation.Migrate migrate -> migrated(migrate);
      case Operation.ConvertToTemplate _ -> change(vmid, guest -> guest.template = true);
      case Operation.SetPool move -> change(vmid, guest -> guest.pool = move.pool());
      case Operation.SetHa set -> change(vmid, guest -> haSet(guest, set));
      case Operation.RemoveHa _ ->
          change(
              vmid,
              guest -> {
                guest.ha = null;
                cluster = ClusterEffects.withoutHa(cluster, guest.guest());
              });
      case Operation.JoinHaRule join ->
          change(
              vmid,
              _ ->
                  cluster =
                      cluster.withHaMember(
                          join.rule(), OperationCalls.serviceId(join.type(), vmid)));
      default -> declared(call);
    };
  }

  /**
   * Predicts a call from its own facts. PIVM's backups change nothing: they are protected, so they
   * don't affect what jobs keep.
   */
  private Set<Integer> declared(Operation.Call call) {
    int vmid = call.vmid();
    return switch (call.power()) {
      case START -> change(vmid, guest -> guest.request(PowerState.RUNNING));
      case STOP -> change(vmid, guest -> guest.request(PowerState.STOPPED));
      case REBOOT -> power(vmid, PowerState.RUNNING);
      case NONE, INTERRUPTION ->
          call.facts().changedFields().isEmpty()
              ? Set.of()
              : change(vmid, guest -> guest.config = null);
    };
  }

  private Set<Integer> work(Work work, @Nullable String node) {
    return switch (work) {
      case ObjectOperation write -> written(write);
      case CommitOperation commit -> {
        nodes = new TreeMap<>(nodes);
        nodes.replaceAll((_, one) -> one.withBridgesOn(commit.bridges()));
        yield Set.of();
      }
      case SystemChange _ -> Set.of();
      case NetworkOperation network -> networkChanged(network);
      case MaintenanceOperation.Empty empty -> {
        var changed = new HashSet<Integer>();
        empty
            .targets()
            .forEach((vmid, target) -> changed.addAll(moved(Integer.parseInt(vmid), target)));
        empty.shutDown().forEach(vmid -> changed.addAll(power(vmid, PowerState.STOPPED)));
        yield changed;
      }
      case MaintenanceOperation.BringBack back -> {
        var changed = new HashSet<Integer>();
        back.sources()
            .keySet()
            .forEach(vmid -> changed.addAll(moved(Integer.parseInt(vmid), back.node())));
        back.start().forEach(vmid -> changed.addAll(power(vmid, PowerState.RUNNING)));
        yield changed;
      }
      case PowerOperation.GuestOff off -> power(off.guest(), PowerState.STOPPED);
      case PowerOperation.GuestOn on -> power(on.guest(), PowerState.RUNNING);
      case ReattachOperation reattach ->
          change(
              work.vmid(), guest -> reattach.attachments().forEach(one -> reattached(guest, one)));
      case VolumeDeletion deletion ->
          deletion.key().isEmpty()
              ? Set.of()
              : configure(deletion.vmid(), config -> config.remove(deletion.key()));
      case ImageOperation image -> fileChanged(image, node);
      case ContainerImageOperation.MarkImage mark ->
          configure(mark.vmid(), config -> mark.declared().forEach(config::set));
      // A container that is stopped gets a step of its own for its start.
      case ContainerImageOperation.ReplaceRoot replace ->
          change(
              replace.vmid(),
              guest -> {
                if (replace.runs()) {
                  guest.configure(ConfigDraft::applyPending);
                }
                guest.configure(ConfigDraft::replaceRoot);
              });
      case GuestFileOperation.PutFile put -> {
        hosting = hosting.withSnippet(put.file().volume(put.storage()));
        yield Set.of();
      }
      case GuestFileOperation.SetRawLines set ->
          change(
              set.vmid(),
              guest ->
                  guest.config =
                      guest.config == null
                          ? null
                          : RawLines.in(
                              guest.config, RawLines.replaced(guest.config, set.lines())));
      // No start depends on their files.
      case SetupHandOver _, ContainerImageOperation.PullImage _ -> Set.of();
      // See FirewallEffects.
      case FirewallOperation _ -> Set.of();
      // The configuration isn't part of the plan, and no later step of the plan depends on it.
      case RebuildOperation _ -> Set.of();
      // The step that opens a drain stands for its parts.
      case DrainOperation _, MaintenanceOperation _ -> Set.of();
      // These act inside guests or nodes, or leave the guests as they found them.
      case FileSystemGrowth _,
          HealthOperation _,
          HostOperation _,
          PatchOperation _,
          PowerOperation _,
          RehearsalOperation _,
          ReplicationRun _,
          LockRemoval _,
          CommandRun _,
          SetupOperation _,
          SetupSeal _,
          SetupTakeBack _ ->
          Set.of();
    };
  }

  /** True if a step changes something that many guests may depend on. */
  public static boolean isShared(Step step) {
    return step.operation() instanceof NetworkOperation
        || (step.operation() instanceof ObjectOperation write
            && (write.isOfStorage()
                || write.isOfBackupJob()
                || write.isOfHaRule()
                || write.mapping() != null));
  }

  private Set<Integer> change(int vmid, Consumer<GuestDraft> change) {
    ObservedGuest guest = guest(vmid);
    if (guest == null) {
      return Set.of();
    }
    var draft = new GuestDraft(guest);
    change.accept(draft);
    return put(draft);
  }

  private Set<Integer> put(GuestDraft draft) {
    ObservedGuest guest = draft.guest();
    guests.put(guest.vmid(), Optional.of(guest));
    return Set.of(guest.vmid());
  }

  private Set<Integer> configure(int vmid, Consumer<ConfigDraft> change) {
    return change(vmid, guest -> guest.configure(change));
  }

  private Set<Integer> power(int vmid, PowerState state) {
    return change(vmid, guest -> guest.power(state));
  }

  private Set<Integer> created(Operation.Create create, String node) {
    SortedMap<String, String> parameters = Setting.values(create.parameters());
    ObservedGuest old = create.overwrites() ? guest(create.vmid()) : null;
    String name = parameters.get(create.type() == GuestType.QEMU ? "name" : "hostname");
    GuestDraft guest =
        GuestDraft.created(
            create.type(),
            create.vmid(),
            name != null ? name : old != null ? old.name() : "",
            node);
    guest.pool = parameters.getOrDefault("pool", old == null ? null : old.pool());
    guest.ha = old == null ? null : old.ha();
    // Until its backup is read, it stays in the IP sets and promises that name its tags.
    guest.tags = old == null ? guest.tags : old.tags();
    if (BooleanText.isOn(parameters.get("start")) || create.restoresLive()) {
      guest.power = PowerState.RUNNING;
    }
    parameters.keySet().removeAll(NOT_KEPT);
    if (create.restores()) {
      GuestConfig saved = before.objects().addresses().restored().get(create.vmid());
      if (saved != null) {
        guest.config =
            RestoredConfig.of(create, saved, parameters, old == null ? null : old.config());
        guest.template = saved.template();
      }
    } else {
      if (create.type() == GuestType.LXC) {
        // The default since Proxmox VE 9.
        parameters.putIfAbsent("unprivileged", "1");
      }
      guest.config = GuestConfig.of(create.type(), new TreeMap<>());
      guest.configure(config -> parameters.forEach(config::set));
    }
    return put(guest);
  }

  private Set<Integer> cloned(Operation.Clone clone, String node) {
    ObservedGuest source = guest(clone.source());
    GuestDraft guest =
        GuestDraft.created(
            clone.type(),
            clone.vmid(),
            clone.name(),
            clone.target() == null ? node : clone.target());
    guest.pool = clone.pool();
    if (source != null && source.config() != null) {
      guest.config = new CloneConfigForecast(clone.type(), clone.storage()).of(source);
      guest.configure(
          config -> config.set(clone.type() == GuestType.QEMU ? "name" : "hostname", clone.name()));
    }
    return put(guest);
  }

  private Set<Integer> destroyed(Operation.Destroy destroy) {
    ObservedGuest guest = guest(destroy.vmid());
    if (guest != null && destroy.purges()) {
      cluster = ClusterEffects.purged(cluster, guest);
    }
    guests.put(destroy.vmid(), Optional.empty());
    return Set.of(destroy.vmid());
  }

  private static void configured(ConfigDraft config, Operation.@Nullable Configure change) {
    if (change != null) {
      change.revert().forEach(config::revert);
      change.delete().forEach(config::delete);
      Setting.values(change.set()).forEach(config::set);
    }
  }

  private Set<Integer> handedOver(Operation.HandOver handOver) {
    configure(
        handOver.vmid(),
        giver -> {
          String disk = giver.remove(handOver.disk());
          if (disk != null) {
            configure(handOver.to(), taker -> taker.set(handOver.disk(), disk));
          }
        });
    return Set.of(handOver.vmid(), handOver.to());
  }

  private void snapshotTaken(GuestDraft guest, Operation.TakeSnapshot take) {
    if (guest.snapshots != null) {
      String parent = guest.config == null ? null : guest.config.value("parent");
      var taken = new Snapshot(take.name(), now, take.description(), parent, false, null);
      guest.snapshots =
          Stream.concat(
                  guest.snapshots.stream(),
                  Stream.of(guest.config == null ? taken : taken.withConfig(guest.config.values())))
              .toList();
      guest.configure(config -> config.set("parent", take.name()));
    }
  }

  private static void snapshotDeleted(GuestDraft guest, String name) {
    if (guest.snapshots != null) {
      Snapshot snapshot = SnapshotTree.named(name, guest.snapshots);
      if (snapshot != null && !snapshot.config().isEmpty()) {
        guest.configure(config -> config.release(snapshot));
      }
      guest.snapshots = guest.snapshots.stream().filter(one -> !one.name().equals(name)).toList();
    }
  }

  /** A guest only keeps running if the snapshot includes its memory. Newer disks are detached. */
  private static void rolledBack(GuestDraft guest, String name) {
    Snapshot snapshot = guest.snapshots == null ? null : SnapshotTree.named(name, guest.snapshots);
    GuestConfig current = guest.config;
    guest.power =
        snapshot != null && snapshot.withMemory() ? PowerState.RUNNING : PowerState.STOPPED;
    if (snapshot == null || snapshot.config().isEmpty() || current == null) {
      guest.config = null;
    } else {
      guest.configure(config -> config.rollBack(snapshot));
    }
  }

  /** HA moves the guests that a rule keeps together with this one too. */
  private Set<Integer> migrated(Operation.Migrate migrate) {
    var changed = new HashSet<>(moved(migrate.vmid(), migrate.target()));
    change(
        migrate.vmid(),
        draft -> {
          if (draft.config != null) {
            draft.config = new StorageChange(migrate, before).after(draft.config);
          }
        });
    ObservedGuest guest = before.guest(migrate.vmid());
    if (guest != null && guest.byHa()) {
      for (ObservedGuest partner :
          new MoveChecker(before, ObservedGuest::node, false).together(guest)) {
        changed.addAll(moved(partner.vmid(), migrate.target()));
      }
    }
    return changed;
  }

  /** Puts a guest on another node. */
  public Set<Integer> moved(int vmid, String target) {
    return change(
        vmid,
        guest -> {
          ObservedGuest there = guest.guest();
          cluster = ClusterEffects.moved(cluster, there, target);
          guest.node = target;
          if (there.type() == GuestType.LXC) {
            guest.power(there.power());
          }
        });
  }

  private static void haSet(GuestDraft guest, Operation.SetHa set) {
    HaResource old =
        guest.ha == null ? new HaResource("started", null, null, null, null) : guest.ha;
    HighAvailability ha = set.ha();
    guest.ha =
        new HaResource(
            ha.state() == null ? old.state() : ha.state(),
            ha.failback() == null ? old.failback() : ha.failback(),
            ha.maxRestart() == null ? old.maxRestart() : ha.maxRestart(),
            ha.maxRelocate() == null ? old.maxRelocate() : ha.maxRelocate(),
            ha.autoRebalance() == null ? old.autoRebalance() : ha.autoRebalance());
    if (set.stops() || (set.starts() && guest.power != PowerState.RUNNING)) {
      guest.power(set.stops() ? PowerState.STOPPED : PowerState.RUNNING);
    }
  }

  private void reattached(GuestDraft guest, GuestAttachment attachment) {
    if (attachment.kind() == GuestAttachment.Kind.HA_RESOURCE) {
      guest.ha =
          new HaResource(
              attachment.fields().getOrDefault("state", "started"),
              attachment.field("failback").equals("0") ? Boolean.FALSE : null,
              null,
              null,
              BooleanText.parse(attachment.fields().get("auto-rebalance")));
      guest.power = guest.ha.keepsRunning() ? PowerState.RUNNING : guest.power;
    }
    cluster = ClusterEffects.reattached(cluster, before.cluster(), guest.guest(), attachment, now);
  }

  private Set<Integer> written(ObjectOperation write) {
    String name = write.mapping();
    if (write.isOfBackupJob()) {
      cluster = ClusterEffects.jobWritten(cluster, write);
    } else if (write.isOfHaRule()) {
      cluster = AvailabilityEffects.ruleWritten(cluster, write);
    } else if (write.isOfReplicationJob()) {
      cluster = AvailabilityEffects.jobWritten(cluster, write, now);
      return change(ReplicationJob.guestOf(write.id()), _ -> {});
    } else if (name != null) {
      hosting = AvailabilityEffects.mappingWritten(hosting, name, write);
    } else if (write.isOfStorage()) {
      storages = new TreeMap<>(storages);
      Storage old = storages.remove(write.id());
      if (write.action() != ChangeAction.DESTROY) {
        var fields = write.fields(old == null ? Map.of() : old.fields());
        storages.put(
            write.id(), StorageDefinition.applied(write.id(), fields, old, nodes.keySet()));
      }
    }
    return Set.of();
  }

  private Set<Integer> fileChanged(ImageOperation image, @Nullable String node) {
    Storage storage = storages.get(image.storage());
    hosting =
        hosting.withFile(
            image.volume(),
            storage == null || storage.shared() ? null : node,
            image instanceof ImageOperation.Fetch);
    return Set.of();
  }

  private Set<Integer> networkChanged(NetworkOperation operation) {
    if (operation instanceof NetworkOperation.Stage stage) {
      staged.put(stage.node(), stage.calls());
    } else if (operation instanceof NetworkOperation.Apply apply) {
      List<ApiCall> calls = staged.remove(apply.node());
      if (firewall != null && calls != null) {
        firewall.networkApplied(apply.node(), calls);
      }
      nodes = new TreeMap<>(nodes);
      nodes.computeIfPresent(
          apply.node(),
          (_, node) ->
              node.withBridges(
                  calls == null || node.bridges() == null
                      ? null
                      : ClusterEffects.bridges(node.bridges(), calls)));
    }
    return Set.of();
  }
}
