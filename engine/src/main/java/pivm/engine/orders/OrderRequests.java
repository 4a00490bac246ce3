package pivm.engine.orders;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.kinds.guest.GuestChoice;
import pivm.engine.kinds.network.NetworkOptions;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.action.Action;
import pivm.engine.model.action.Parameter;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.ContainerUpdates;
import pivm.engine.model.plan.RunOptions;
import pivm.engine.orders.inside.PathReturn;
import pivm.engine.orders.inside.PathSearch;
import pivm.engine.plan.ActionRequests;
import pivm.engine.plan.ActionRequests.Details;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.stored.Edit;
import pivm.engine.plan.stored.Order;
import pivm.engine.plan.stored.Task;
import pivm.engine.rails.move.StayingGuests;
import pivm.engine.request.Request;
import pivm.proxmox.GuestType;

/** Translates orders into requests to the cluster's manager. */
public final class OrderRequests {
  private static final String CONTAINERS = "all_containers";
  private static final String VMS = "all_vms";
  private static final String UPDATE_SEPARATELY =
      "Update containers, VMs and nodes in separate calls, or update everything in one call with the targets all and all_vms. Without all_vms, all only includes the VMs selected by the vms field of container_updates.";
  private static final String NODES = "all_nodes";
  private static final String IMAGES = "all_images";

  /**
   * Returns null if only settings change, so that nothing is done on the cluster.
   *
   * @throws PivmException if the order makes no sense
   */
  static @Nullable Request of(Order order, ClusterSession manager) {
    if (order.request() != null) {
      return order.request();
    }
    Task task = order.task();
    Request request = task != null ? task(task, manager) : change(order, manager.workspace());
    RunOptions runOptions = order.options();
    try {
      // An undo changes guests one at a time if the original run did.
      return request == null || request instanceof Request.Undo ? request : request.in(runOptions);
    } catch (IllegalArgumentException wrong) {
      throw Order.refused(
          "one_by_one: "
              + wrong.getMessage()
              + "."
              + (order.is(Action.UPDATE)
                  ? " Nodes are always updated one at a time; for guests, set parallel=1 or groups in container_updates."
                  : ""));
    }
  }

  private static @Nullable Request change(Order order, Workspace workspace) {
    var resources = new TreeSet<ResourceKind<?>>();
    var guests = new TreeSet<Integer>();
    for (Edit edit : order.edits()) {
      ResourceKind<?> kind = ResourceKinds.ofEntry(edit.kind());
      if (kind != null && kind.apply() != ResourceKind.Apply.NEVER) {
        resources.add(kind);
      }
      guests.addAll(edit.guests());
      if (edit.removesGuests()
          && edit.verb() != Edit.Verb.REMOVE
          && edit.verb() != Edit.Verb.CHANGE) {
        throw Order.refused("To remove a guest, use the remove action.");
      }
      if (order.removesGuests() && !edit.removesGuests()) {
        throw Order.refused(
            "Remove guests in a separate call, so that the user can review the removal on its own.");
      }
    }
    if (order.removesGuests()) {
      return new Request.Act(guests, new GuestActionPlanner.Destroy());
    }
    return resources.isEmpty()
        ? null
        : Request.Reconcile.unattended(resources, guests, workspace.settings());
  }

  private static Request task(Task task, ClusterSession manager) {
    Action action = task.action();
    List<String> targets = task.targets();
    if (action == Action.UPDATE) {
      return update(targets, manager);
    }
    if (action == Action.UNDO && targets.size() == 1) {
      return manager.context().records().undo(targets, manager::guests);
    }
    if (action == Action.FETCH_IMAGES && !targets.equals(List.of(IMAGES))) {
      throw Order.refused("fetch_images takes " + IMAGES + " as its target.");
    }
    for (Parameter parameter : action.parameters()) {
      if (parameter.isRequired() && !task.values().containsKey(parameter)) {
        throw Order.refused(
            "For "
                + action.task()
                + ", put "
                + parameter.meaning()
                + " in the \""
                + parameter.field()
                + "\" field."
                + (action == Action.MOVE
                    ? " To spread a node's guests over the other nodes, use empty_node."
                    : ""));
      }
    }
    try {
      Request request =
          ActionRequests.of(
              action,
              new Details(
                  action.isOnGuests() ? guests(targets, manager) : new TreeSet<>(),
                  action.isOnGuests()
                      ? List.of()
                      : action.target() == Action.Target.VOLUMES ? targets : task.nodes(),
                  task.values(),
                  "made for an assistant",
                  NetworkOptions.unattended(manager.workspace().settings()),
                  StayingGuests.NONE));
      return switch (request) {
        case Request.Act(var vmids, GuestActionPlanner.RestorePath path, _) ->
            compared(vmids.first(), path, manager);
        case Request.Maintenance node -> node.withStopped();
        case Request.Restore(int vmid, var options) when action == Action.RESTORE ->
            new Request.Restore(vmid, options.startingAgain());
        default -> request;
      };
    } catch (IllegalArgumentException wrong) {
      throw Order.refused(action.task() + ": " + wrong.getMessage() + ".");
    }
  }

  private static Request compared(
      int vmid, GuestActionPlanner.RestorePath asked, ClusterSession manager) {
    var search = new PathSearch(vmid, asked.path(), asked.source(), null, _ -> {});
    try {
      Request request =
          new PathReturn(search, true)
              .answer(manager, new Visibility(AccessRights.all()))
              .request();
      if (request == null) {
        throw Order.refused("The guest has all of that already.");
      }
      return request;
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw Order.refused("The comparison was interrupted.");
    }
  }

  /**
   * Resolves the targets of a task on guests. If a target such as {@code all} is also a guest's
   * name, it refers to that guest.
   */
  private static SortedSet<Integer> guests(List<String> targets, ClusterSession manager) {
    try {
      return manager.guests(targets);
    } catch (PivmException unknown) {
      if (targets.size() != 1 || unknown.exit() != ExitCode.FAILED) {
        throw unknown;
      }
      String target = targets.getFirst();
      Inventory seen = manager.connection().observer().outline();
      if (seen.node(target) != null) {
        throw Order.refused(
            target
                + " is a node; for its guests, write node:"
                + target
                + ". To reboot the node itself, use reboot_node. To switch it off, use empty_node and let the user do that.");
      }
      if (!Set.of("all", CONTAINERS, VMS).contains(target)) {
        throw unknown;
      }
      return seen.guests().values().stream()
          .filter(guest -> !guest.template() && !guest.rehearsalCopy())
          .filter(guest -> !target.equals(guest.type() == GuestType.QEMU ? CONTAINERS : VMS))
          .map(ObservedGuest::vmid)
          .collect(Collectors.toCollection(TreeSet::new));
    }
  }

  /** The targets say which of the updates is meant. */
  private static Request update(List<String> targets, ClusterSession manager) {
    Set<String> named = Set.copyOf(targets);
    Details all = Details.of(new TreeSet<>(), Map.of());
    Action whole =
        Map.of(
                CONTAINERS,
                Action.UPDATE_CONTAINERS,
                NODES,
                Action.UPDATE_NODES,
                "all",
                Action.UPDATE)
            .get(String.join(" ", targets));
    if (whole != null) {
      return ActionRequests.of(whole, all);
    }
    if (Set.of(Set.of("all", VMS), Set.of(CONTAINERS, VMS, NODES)).contains(named)) {
      return ActionRequests.of(
          Action.UPDATE, Details.of(all.guests(), Map.of(Parameter.ALL_VMS, "")));
    }
    if (targets.size() > 1 && !Collections.disjoint(named, Set.of(CONTAINERS, VMS, NODES, "all"))) {
      throw Order.refused(UPDATE_SEPARATELY);
    }
    Inventory seen = manager.connection().observer().outline();
    if (targets.equals(List.of(VMS))) {
      return ActionRequests.of(Action.UPDATE_VMS, Details.of(allVms(seen, manager), Map.of()));
    }
    if (seen.nodes().keySet().containsAll(targets)) {
      return ActionRequests.of(
          Action.UPDATE_NODES, Details.of(List.copyOf(new TreeSet<>(targets)), StayingGuests.NONE));
    }
    SortedSet<Integer> guests = manager.guests(targets);
    long vms =
        guests.stream()
            .map(seen::guest)
            .filter(one -> one != null && one.type() == GuestType.QEMU)
            .count();
    if (vms > 0 && vms < guests.size()) {
      throw Order.refused(UPDATE_SEPARATELY);
    }
    return ActionRequests.of(
        vms == 0 ? Action.UPDATE_CONTAINERS : Action.UPDATE_VMS, Details.of(guests, Map.of()));
  }

  /**
   * Returns the running VMs that aren't excluded from updates; empty if the manifest explicitly
   * selects the VMs to update.
   */
  private static SortedSet<Integer> allVms(Inventory seen, ClusterSession manager) {
    ContainerUpdates settings = manager.declared().of(ResourceKinds.CONTAINER_UPDATES);
    return seen.guests().values().stream()
        .filter(
            guest -> settings.vms().isEmpty() && guest.type() == GuestType.QEMU && guest.running())
        .filter(guest -> !guest.rehearsalCopy() && !GuestChoice.any(settings.exclude(), guest))
        .map(ObservedGuest::vmid)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private OrderRequests() {}
}
