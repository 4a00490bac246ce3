package pivm.engine.rails.consequence;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.backup.GuestJobs;
import pivm.engine.model.boot.CloudInitInstance;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.outage.PciDevice;
import pivm.engine.model.outage.StartNeeds;
import pivm.engine.model.outage.UsbDevice;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.backup.BackupStart;
import pivm.engine.rails.backup.SnapshotRail;
import pivm.proxmox.ApiCall;
import pivm.proxmox.config.GuestConfig;

/**
 * The facts that have to be read before a plan's consequences can be told. Most plans need none.
 * Each method should be called with the facts that the methods before it asked for.
 */
public final class ConsequenceNeeds {
  private final Inventory before;
  private final Inventory after;
  private final List<Step> steps;
  private final List<ObservedGuest> affected;

  /** The changes to guests that an earlier step has stopped. */
  private final Set<String> afterStop = new HashSet<>();

  public ConsequenceNeeds(Inventory before, List<Step> steps, Instant now) {
    var consequences = new Consequences(before, steps, now);
    this.before = before;
    this.after = consequences.after();
    this.steps = steps;
    this.affected = consequences.affected();
    Set<Integer> stopped = new HashSet<>();
    for (Step step : steps) {
      if (step.operation().stopsGuest()) {
        stopped.add(step.vmid());
      } else if (stopped.contains(step.vmid())
          && (SnapshotRail.changes(step.operation()) || step.operation().destroysGuest())) {
        afterStop.add(step.id());
      }
    }
  }

  /** True if a storage or network interface goes away, which any guest may be using. */
  public boolean allConfigs() {
    return before.storages().values().stream().anyMatch(this::narrows)
        || steps.stream().anyMatch(this::concernsUnreadGuests)
        || steps.stream()
            .anyMatch(step ->
                step.operation() instanceof NetworkOperation.Stage stage
                    && stage.calls().stream()
                        .anyMatch(call -> call.method() == ApiCall.Method.DELETE));
  }

  /** Returns the unread VMs that may be running with a PCI device which the plan needs. */
  public SortedMap<Integer, ObservedGuest> pciHolders() {
    Set<String> nodes =
        steps.stream().filter(this::takesPciDevice).map(Step::node).collect(Collectors.toSet());
    return PciDevice.unreadHolders(before, nodes);
  }

  private boolean takesPciDevice(Step step) {
    ObservedGuest was = before.guest(step.vmid());
    return ((step.starts(was) || step.restoresLive()) && hasPciDevice(after.guest(step.vmid())))
        || (startsForBackup(step) && hasPciDevice(was));
  }

  private static boolean hasPciDevice(@Nullable ObservedGuest guest) {
    GuestConfig config = guest == null ? null : guest.config();
    return config != null && !PciDevice.named(config.nextValues()).isEmpty();
  }

  private boolean startsForBackup(Step step) {
    ObservedGuest was = before.guest(step.vmid());
    return was != null
        && BackupStart.mayPrecede(step.operation(), was, afterStop.contains(step.id()), before);
  }

  private boolean concernsUnreadGuests(Step step) {
    if (step.operation() instanceof NetworkOperation.Write write) {
      return write.isOfDns() && !CloudInitInstance.vmsOn(write.node(), before).isEmpty();
    }
    return step.operation() instanceof ObjectOperation write
        && (write.mapping() != null
            ? write.action() == ChangeAction.CHANGE && write.values().containsKey("map")
            : (write.isOfHaRule() || write.isOfReplicationJob())
                && affected.stream().anyMatch(guest -> guest.byHa() && guest.config() == null));
  }

  private boolean narrows(Storage was) {
    Storage will = after.storage(was.id());
    return will != null
        && (!will.content().containsAll(was.content())
            || before.nodes().keySet().stream()
                .anyMatch(node -> was.onNode(node) && !will.onNode(node)));
  }

  /** Returns the guests, as they are and as they will be, whose start or recovery may change. */
  public List<ObservedGuest> hosted() {
    boolean all = allConfigs();
    boolean crowded =
        affected.stream()
            .anyMatch(will -> HostingChanges.addsLoad(before.guest(will.vmid()), will));
    Set<Integer> started =
        steps.stream()
            .filter(step -> step.starts(before.guest(step.vmid())) || startsForBackup(step))
            .map(Step::vmid)
            .collect(Collectors.toSet());
    Set<Integer> made =
        steps.stream()
            .filter(step -> step.operation().makesGuest())
            .map(Step::vmid)
            .collect(Collectors.toSet());
    Set<Integer> restored =
        steps.stream().filter(Step::restores).map(Step::vmid).collect(Collectors.toSet());
    // Work on a node or the cluster reads these facts itself.
    Set<Integer> changed = steps.stream().map(Step::vmid).collect(Collectors.toSet());
    List<ObservedGuest> hosted = new ArrayList<>();
    for (ObservedGuest will : affected) {
      ObservedGuest was = before.guest(will.vmid());
      boolean ha = will.byHa() || (was != null && was.byHa());
      boolean differs =
          was == null
              ? ha
              : HostingChanges.needsDiffer(was, will) || !Objects.equals(was.ha(), will.ha());
      if (all
          || differs
          || !UsbDevice.added(was, will).isEmpty()
          || restored.contains(will.vmid())
          || (changed.contains(will.vmid()) && HostingChanges.stops(was, will))
          || (made.contains(will.vmid()) && needsFilesOrMappings(will))
          || (ha && !Objects.equals(before.cluster().replication(), after.cluster().replication()))
          || (ha && started.contains(will.vmid()))
          || (ha && was != null && !was.running() && will.running())
          || (ha && (crowded || !before.cluster().haRules().equals(after.cluster().haRules())))) {
        hosted.add(will);
        hosted.add(was == null ? will : was);
      }
    }
    hosted.addAll(before.existing(started));
    // These have to start again if their last backup fails.
    steps.stream()
        .filter(step -> step.operation().destroysGuest())
        .map(step -> before.guest(step.vmid()))
        .filter(Objects::nonNull)
        .filter(was -> was.running() && !StartNeeds.of(was, before).files().isEmpty())
        .forEach(hosted::add);
    return hosted;
  }

  /** The other needs of a new guest have been checked when it was placed. */
  private static boolean needsFilesOrMappings(ObservedGuest guest) {
    GuestConfig config = guest.config();
    return config != null
        && StartNeeds.of(config).items().stream()
            .anyMatch(item ->
                !item.content().isEmpty()
                    || item.isPath()
                    || item.sort() == StartNeeds.Kind.MAPPING);
  }

  /** Returns the nodes of the guests whose backup jobs change. */
  public SortedSet<String> backupNodes() {
    var nodes = new TreeSet<String>();
    for (ObservedGuest will : affected) {
      ObservedGuest was = before.guest(will.vmid());
      GuestJobs jobs = GuestJobs.of(after, will);
      if (was == null
          ? !jobs.targets().isEmpty()
          : !jobs.equals(GuestJobs.of(before, was))
              || (!was.node().equals(will.node()) && !jobs.targets().isEmpty())) {
        nodes.add(will.node());
        nodes.add(was == null ? will.node() : was.node());
      }
    }
    return nodes;
  }

  /** Requests the volumes on the targets of new replication jobs, which may hold old replicas. */
  public PlanningNeeds replicas() {
    var listings = new TreeMap<String, SortedSet<String>>();
    for (ObservedGuest will : affected) {
      for (String target : ReplicaChanges.newTargets(will.vmid(), before, after)) {
        for (Storage storage : before.storages().values()) {
          if (storage.type().equals("zfspool")
              && storage.usableOn(target)
              && !storage.lists(will.vmid(), target)) {
            listings.computeIfAbsent(target, _ -> new TreeSet<>()).add(storage.id());
          }
        }
      }
    }
    return PlanningNeeds.listed(listings);
  }

  /** Requests the backups of the guests whose jobs would prune them differently. */
  public PlanningNeeds backups() {
    var listings = new TreeMap<String, SortedSet<String>>();
    var owners = new TreeSet<Integer>();
    var sharedOnes = new HashMap<String, String>();
    for (ObservedGuest will : affected) {
      ObservedGuest was = before.guest(will.vmid());
      GuestJobs old = was == null ? null : GuestJobs.of(before, was);
      GuestJobs.of(after, will)
          .targets()
          .forEach((id, target) -> {
            Storage storage = before.storage(id);
            if (storage != null
                && target.prunes()
                && (old == null || !old.on(id).equals(target))
                && storage.onNode(will.node())
                && !storage.lists(will.vmid(), will.node())) {
              String node =
                  storage.shared() && before.online(will.node())
                      ? sharedOnes.computeIfAbsent(id, _ -> will.node())
                      : will.node();
              listings.computeIfAbsent(node, _ -> new TreeSet<>()).add(id);
              owners.add(will.vmid());
            }
          });
    }
    return PlanningNeeds.listed(listings).ofGuests(owners);
  }
}
