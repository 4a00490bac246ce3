package pivm.engine.rails.rule;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.HostingFacts;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.ContainerImageOperation;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.OperationCalls;
import pivm.engine.model.operation.RebuildOperation;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.backup.SnapshotMethod;
import pivm.proxmox.ApiCall;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.schema.ApiHistory;
import pivm.proxmox.schema.ApiHistory.Feature;
import pivm.proxmox.schema.ProxmoxVersion;

/** Blocks the steps that need a later version of Proxmox VE than a node has. */
public final class VersionRail implements RailRule {
  /** With pve-ha-manager 5.0.7. Before, the rules keep naming a guest that has left HA. */
  private static final ProxmoxVersion PURGES_RULES = new ProxmoxVersion(9, 0, 12);

  /**
   * With pve-storage 9.1.6 and qemu-server 9.1.17. Before, the snapshot may be too small to be
   * merged, and can't be deleted.
   */
  private static final ProxmoxVersion GROWS_CHAINS = new ProxmoxVersion(9, 2, 4);

  /**
   * @param node null for the cluster's configuration, which every node reads and rewrites
   * @param otherwise what to do instead of an update; may be empty
   */
  private record Need(Feature feature, @Nullable String node, String otherwise) {}

  /** True if the inventory must contain the nodes' versions. */
  public static boolean concerns(List<Step> steps, Inventory inventory) {
    return steps.stream()
        .anyMatch(step -> !needs(step.operation(), step.node(), steps, inventory).isEmpty());
  }

  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    HostingFacts facts = before.inventory().hosting();
    var versions = new TreeMap<>(facts.versions());
    if ((versions.isEmpty() && facts.unread().isEmpty()) || resizesWithoutSnapshots(step, before)) {
      return List.of();
    }
    for (Need need :
        needs(step.operation(), before.node(step), before.plan().steps(), before.inventory())) {
      List<String> old =
          versions.entrySet().stream()
              .filter(one -> one.getValue().isBefore(need.feature().since()))
              .map(Map.Entry::getKey)
              .filter(node -> need.node() == null || node.equals(need.node()))
              .toList();
      if (!old.isEmpty()) {
        String reason =
            need.feature()
                .missingOn(old.getFirst(), Objects.requireNonNull(versions.get(old.getFirst())));
        return List.of(
            before
                .blocked(Rail.VERSION, step, "can't be changed: " + reason)
                .advising(
                    "update "
                        + String.join(", ", old)
                        + " first"
                        + (need.otherwise().isEmpty() ? "" : ", or " + need.otherwise())));
      }
      UnreadPart unread = facts.unreadVersion(need.node());
      if (unread != null) {
        return List.of(
            before
                .blocked(
                    Rail.VERSION,
                    step,
                    "can't be checked: the change needs Proxmox VE %s or later, and the %s couldn't be read (%s)"
                        .formatted(need.feature().since(), unread.subject(), unread.reason()))
                .advising("try again"));
      }
    }
    return List.of();
  }

  private static boolean resizesWithoutSnapshots(Step step, ProjectedCluster before) {
    ObservedGuest guest =
        step.operation() instanceof Operation.Resize ? before.predicted(step.vmid()) : null;
    return guest != null && List.of().equals(guest.snapshots());
  }

  /** Migrations and restores are left to {@link pivm.engine.model.outage.StartCheck}. */
  private static List<Need> needs(
      Operation operation, String node, List<Step> plan, Inventory inventory) {
    ObservedGuest guest = inventory.guest(operation.vmid());
    return switch (operation) {
      case Operation.Create create ->
          on(node, ApiHistory.of(create.type(), Setting.texts(create.parameters())));
      case Operation.Configure change -> added(change, node, guest);
      case Operation.SetDiskOptions options -> needs(options.shown(), node, plan, inventory);
      case RebuildOperation.Attach attach -> added(attach.call(), node, guest);
      case Operation.Clone clone when clone.target() != null ->
          on(clone.target(), used(inventory.guest(clone.source())));
      case Operation.Resize resize -> chain(resize, node, inventory);
      case Operation.SetHa ha -> of(OperationCalls.ha(ha));
      case Operation.RemoveHa remove -> rules(remove, node, plan, inventory);
      case Operation.Destroy destroy when destroy.purges() -> rules(destroy, node, plan, inventory);
      case ContainerImageOperation.PullImage pull -> of(pull.call(node));
      case ObjectOperation write ->
          Stream.concat(Stream.of(write.call()), write.following().stream())
              .flatMap(call -> of(call).stream())
              .toList();
      default -> List.of();
    };
  }

  private static List<Need> of(ApiCall call) {
    return on(
        call.path().startsWith("/nodes/") ? call.path().split("/", -1)[2] : null,
        ApiHistory.of(call));
  }

  private static List<Need> on(@Nullable String node, List<Feature> features) {
    return features.stream().map(one -> new Need(one, node, "")).toList();
  }

  private static List<Feature> used(@Nullable ObservedGuest guest) {
    GuestConfig config = guest == null ? null : guest.config();
    return config == null ? List.of() : ApiHistory.of(config.type(), config.values());
  }

  /** A node supports what it already shows in the guest's config. */
  private static List<Need> added(
      Operation.Configure change, String node, @Nullable ObservedGuest guest) {
    return on(
        node,
        ApiHistory.of(change.type(), Setting.texts(change.set())).stream()
            .filter(one -> !used(guest).contains(one))
            .toList());
  }

  private static List<Need> chain(Operation.Resize resize, String node, Inventory inventory) {
    GuestConfig config = inventory.config(resize.vmid());
    if (config == null
        || GuestDisk.of(config).stream()
            .noneMatch(disk ->
                disk.key().equals(resize.disk())
                    && SnapshotMethod.of(disk, inventory) == SnapshotMethod.LVM_CHAIN)) {
      return List.of();
    }
    var feature =
        new Feature(
            GROWS_CHAINS,
            resize.disk(),
            "deleting a snapshot of " + resize.disk() + " on LVM after the disk has grown");
    return List.of(
        new Need(feature, node, "enlarge the disk in Proxmox while the VM has no snapshots"));
  }

  private static List<Need> rules(
      Operation.Call leave, String node, List<Step> plan, Inventory inventory) {
    String service = OperationCalls.serviceId(leave.type(), leave.vmid());
    return inventory.cluster().haRulesOf(service).stream()
        .filter(rule -> plan.stream().noneMatch(step -> settles(step.operation(), rule, service)))
        .map(rule ->
            new Need(
                new Feature(
                    PURGES_RULES, "ha", "leaving the HA rule " + rule + " together with HA"),
                leave instanceof Operation.Destroy ? node : null,
                "take " + service + " out of that rule in Proxmox"))
        .toList();
  }

  /** True if a step removes the rule, or returns the service to HA. */
  private static boolean settles(Operation operation, String rule, String service) {
    return switch (operation) {
      case Operation.SetHa ha ->
          !ha.exists() && OperationCalls.serviceId(ha.type(), ha.vmid()).equals(service);
      case ObjectOperation write when write.isOfHaRule() && write.id().equals(rule) ->
          write.action() == ChangeAction.DESTROY;
      default -> false;
    };
  }
}
