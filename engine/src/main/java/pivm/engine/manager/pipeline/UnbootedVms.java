package pivm.engine.manager.pipeline;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.boot.CloudInitInstance;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.NodeTask;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Plan;
import pivm.engine.observe.trouble.TaskLists;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;

/** Finds the VMs whose first boot is still to come, so that no change can repeat it. */
final class UnbootedVms {
  private UnbootedVms() {}

  /** Only reads the tasks of the stopped VMs with cloud-init that the plan configures. */
  static Set<Integer> in(Plan plan, Inventory inventory, Proxmox proxmox) {
    return plan.steps().stream()
        .filter(step -> step.operation() instanceof Operation.Configure)
        .map(step -> step.vmid())
        .distinct()
        .flatMap(vmid -> Stream.ofNullable(inventory.guest(vmid)))
        .filter(guest -> guest.type() == GuestType.QEMU && !guest.running())
        .filter(vm -> vm.config() != null && CloudInitInstance.hasDrive(vm.config().values()))
        .filter(vm -> wasOnlyCreated(vm, inventory, proxmox))
        .map(ObservedGuest::vmid)
        .collect(Collectors.toSet());
  }

  /** A clone has no task of its own, and a VM that has moved may have run elsewhere. */
  private static boolean wasOnlyCreated(ObservedGuest vm, Inventory inventory, Proxmox proxmox) {
    List<UnreadPart> unread = new ArrayList<>();
    List<NodeTask> tasks =
        new TaskLists(proxmox, inventory, unread::add)
            .of(vm.node(), call -> call.with("vmid", vm.vmid()));
    return unread.isEmpty()
        && tasks.stream()
            .filter(task -> task.upid().type().matches("qm(create|start|restore|igrate|destroy)"))
            .min(NodeTask.NEWEST_FIRST)
            .filter(task -> task.upid().type().equals("qmcreate"))
            .isPresent();
  }
}
