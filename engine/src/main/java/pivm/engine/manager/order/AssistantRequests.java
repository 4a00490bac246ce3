package pivm.engine.manager.order;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.kinds.guest.GuestChoice;
import pivm.engine.kinds.guest.restore.RestoreOptions;
import pivm.engine.kinds.network.NetworkOptions;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.Request;
import pivm.engine.manager.RequestAction;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.ContainerUpdates;
import pivm.engine.model.plan.RunOptions;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.rails.backup.BackupName;
import pivm.engine.workspace.Workspace;
import pivm.proxmox.GuestType;
import pivm.proxmox.json.Json;

/** Translates assistants' requests into requests to the cluster's manager. */
public final class AssistantRequests {
  private static final String CONTAINERS = "all_containers";
  private static final String VMS = "all_vms";
  private static final String UPDATE_SEPARATELY =
      "Update containers, VMs and nodes in separate calls, or update everything in one call with the targets all and all_vms. Without all_vms, all only includes the VMs selected by the vms field of container_updates.";
  private static final String NODES = "all_nodes";
  private static final String IMAGES = "all_images";

  /**
   * @param resolved the complete request
   * @return null if only settings change, so that nothing is done on the cluster
   */
  static @Nullable Request of(Json.Obj resolved, ClusterManager manager, Workspace workspace) {
    Request request =
        resolved.has("task") ? task(resolved, manager, workspace) : change(resolved, workspace);
    var runOptions =
        new RunOptions(resolved.flag("one_by_one"), resolved.flag("grow_file_systems"));
    try {
      // An undo changes guests one at a time if the original run did.
      return request == null || request instanceof Request.Undo ? request : request.in(runOptions);
    } catch (IllegalArgumentException wrong) {
      throw AssistantChanges.refused(
          "one_by_one: "
              + wrong.getMessage()
              + "."
              + (resolved.text("task", "").equals("update")
                  ? " Nodes are always updated one at a time; for guests, set parallel=1 or groups in container_updates."
                  : ""));
    }
  }

  private static @Nullable Request change(Json.Obj resolved, Workspace workspace) {
    var resources = new TreeSet<ResourceKind<?>>();
    var guests = new TreeSet<Integer>();
    for (Json.Obj change : resolved.get("changes").objects()) {
      ResourceKind<?> kind = ResourceKinds.ofEntry(change.text("kind", ""));
      if (kind != null && kind.apply() != ResourceKind.Apply.NEVER) {
        resources.add(kind);
      }
      if (ResourceKinds.GUESTS.equals(kind)) {
        guests.addAll(guests(change));
      }
    }
    if (removes(resolved)) {
      return new Request.Act(guests, new GuestActionPlanner.Destroy());
    }
    return resources.isEmpty() ? null : Request.Reconcile.unattended(resources, guests, workspace);
  }

  public static SortedSet<Integer> guests(Json.Obj change) {
    return GuestChoice.plain(List.of(change.text("id", "").split(",")));
  }

  /** Returns true if the request destroys guests; such a request needs a plan of its own. */
  static boolean removes(Json.Obj resolved) {
    List<Json.Obj> changes = resolved.get("changes").objects();
    long removed =
        changes.stream()
            .filter(one -> one.text("kind", "").equals("guest"))
            .filter(AssistantRequests::removesOne)
            .count();
    if (removed > 0 && removed < changes.size()) {
      throw AssistantChanges.refused(
          "Remove guests in a separate call, so that the user can review the removal on its own.");
    }
    return removed > 0;
  }

  /** Returns true if a change is a removal, judging by its action or by {@code state=absent}. */
  public static boolean removesOne(Json.Obj change) {
    boolean absent = AssistantChanges.words(change).contains("state=absent");
    return switch (change.text("action", "")) {
      case "remove" -> true;
      case "change" -> absent;
      default -> {
        if (absent) {
          throw AssistantChanges.refused("To remove a guest, use the remove action.");
        }
        yield false;
      }
    };
  }

  private static Request task(Json.Obj resolved, ClusterManager manager, Workspace workspace) {
    List<String> targets = targets(resolved);
    String task = resolved.text("task", "");
    if (task.equals("move") && !resolved.has("to")) {
      throw AssistantChanges.refused(
          "For move, put the target node in the \"to\" field. To spread a node's guests over the"
              + " other nodes, use empty_node.");
    }
    return switch (task) {
      case "update" -> update(targets, manager);
      case "undo" -> manager.undo(List.of(one(targets, "run")));
      case "delete_snapshot" -> {
        String name = resolved.text("to", "");
        if (!GuestActionPlanner.isSnapshotName(name)) {
          throw AssistantChanges.refused(
              "For delete_snapshot, put the snapshot's name in the \"to\" field.");
        }
        yield new Request.Act(manager.guests(targets), new GuestActionPlanner.DeleteSnapshot(name));
      }
      case "fetch_images" -> {
        if (!targets.equals(List.of(IMAGES))) {
          throw AssistantChanges.refused("fetch_images takes " + IMAGES + " as its target.");
        }
        yield RequestAction.FETCH_IMAGES.request(RequestAction.Details.NONE);
      }
      default -> {
        try {
          RequestAction action = RequestAction.of(task);
          Request request =
              action.request(
                  new RequestAction.Details(
                      action.isOnGuests() ? guests(targets, manager) : new TreeSet<>(),
                      action.isOnGuests()
                          ? List.of()
                          : targets.stream().map(one -> one.replaceFirst("^node:", "")).toList(),
                      resolved.text(action == RequestAction.MOVE ? "to" : "name", ""),
                      "made for an assistant",
                      NetworkOptions.unattended(workspace.settings()),
                      restore(action, resolved, manager)));
          yield request instanceof Request.Maintenance node ? node.withStopped() : request;
        } catch (IllegalArgumentException wrong) {
          throw AssistantChanges.refused(task + ": " + wrong.getMessage() + ".");
        }
      }
    };
  }

  /**
   * Resolves the targets of a task on guests. If a target such as {@code all} is also a guest's
   * name, it refers to that guest.
   */
  private static SortedSet<Integer> guests(List<String> targets, ClusterManager manager) {
    try {
      return manager.guests(targets);
    } catch (PivmException unknown) {
      if (targets.size() != 1 || unknown.exit() != ExitCode.FAILED) {
        throw unknown;
      }
      String target = targets.getFirst();
      Inventory seen =
          manager.connection().observer().observe(ObservationRequest.of(new TreeSet<>()));
      if (seen.node(target) != null) {
        throw AssistantChanges.refused(
            target
                + " is a node; for its guests, write node:"
                + target
                + ". To reboot or switch off the node itself, use empty_node, let the user do that, then use bring_back_node.");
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

  private static RestoreOptions restore(
      RequestAction action, Json.Obj resolved, ClusterManager manager) {
    String backup = resolved.text("backup");
    if (backup != null
        && !Objects.equals(
            BackupName.owner(backup), manager.guest(one(targets(resolved), "guest")))) {
      throw AssistantChanges.refused("to: that is not a backup of this guest.");
    }
    String until = resolved.text("until");
    String storage = action == RequestAction.BACK_UP ? resolved.text("to") : null;
    return new RestoreOptions(
        backup,
        storage,
        until == null ? null : Instant.parse(until),
        resolved.text("as"),
        null,
        null,
        action == RequestAction.RESTORE,
        null);
  }

  public static List<String> targets(Json.Obj resolved) {
    return resolved.list("targets").stream().map(one -> String.valueOf(one.asText())).toList();
  }

  private static String one(List<String> targets, String noun) {
    if (targets.size() != 1) {
      throw AssistantChanges.refused("This only works on one " + noun + " at a time.");
    }
    return targets.getFirst();
  }

  private static Request update(List<String> targets, ClusterManager manager) {
    if (targets.equals(List.of(CONTAINERS))) {
      return new Request.UpdateContainers(new TreeSet<>());
    }
    if (targets.equals(List.of(NODES))) {
      return new Request.UpdateHosts(List.of(), false);
    }
    if (targets.equals(List.of("all"))) {
      return new Request.UpdateAll(false, null, null);
    }
    if (Set.of(Set.of("all", VMS), Set.of(CONTAINERS, VMS, NODES)).contains(Set.copyOf(targets))) {
      return new Request.UpdateAll(false, null, true);
    }
    if (targets.size() > 1
        && targets.stream().anyMatch(Set.of(CONTAINERS, VMS, NODES, "all")::contains)) {
      throw AssistantChanges.refused(UPDATE_SEPARATELY);
    }
    Inventory seen =
        manager.connection().observer().observe(ObservationRequest.of(new TreeSet<>()));
    if (targets.equals(List.of(VMS))) {
      return new Request.UpdateVms(allVms(seen, manager));
    }
    if (seen.nodes().keySet().containsAll(targets)) {
      return new Request.UpdateHosts(List.copyOf(new TreeSet<>(targets)), false);
    }
    SortedSet<Integer> guests = manager.guests(targets);
    long vms =
        guests.stream()
            .map(seen::guest)
            .filter(one -> one != null && one.type() == GuestType.QEMU)
            .count();
    if (vms > 0 && vms < guests.size()) {
      throw AssistantChanges.refused(UPDATE_SEPARATELY);
    }
    return vms == 0 ? new Request.UpdateContainers(guests) : new Request.UpdateVms(guests);
  }

  /**
   * Returns the running VMs that aren't excluded from updates; empty if the manifest explicitly
   * selects the VMs to update.
   */
  private static SortedSet<Integer> allVms(Inventory seen, ClusterManager manager) {
    ContainerUpdates settings = manager.declared().of(ResourceKinds.CONTAINER_UPDATES);
    return seen.guests().values().stream()
        .filter(
            guest -> settings.vms().isEmpty() && guest.type() == GuestType.QEMU && guest.running())
        .filter(guest -> !guest.rehearsalCopy() && !GuestChoice.any(settings.exclude(), guest))
        .map(ObservedGuest::vmid)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private AssistantRequests() {}
}
