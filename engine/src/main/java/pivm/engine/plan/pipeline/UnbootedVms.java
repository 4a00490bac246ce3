package pivm.engine.plan.pipeline;

import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.boot.CloudInitInstance;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.NodeTask;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Plan;
import pivm.engine.observe.ParallelReads;
import pivm.engine.observe.TaskLists;
import pivm.engine.run.history.History;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.Upid;

/** Finds the VMs whose first boot is still to come, so that no change can repeat it. */
record UnbootedVms(Inventory inventory, Proxmox proxmox, History history) {
  private static final String TURNS = "qm(create|start|restore|igrate|destroy)";

  /** Only reads the tasks of the stopped VMs to which the plan gives another instance id. */
  Set<Integer> in(Plan plan) {
    List<ObservedGuest> vms =
        plan.steps().stream()
            .flatMap(step ->
                Stream.ofNullable(inventory.guest(step.vmid()))
                    .filter(vm -> vm.type() == GuestType.QEMU && !vm.running() && !vm.template())
                    .filter(vm ->
                        vm.config() != null
                            && step.operation() instanceof Operation.Configure call
                            && CloudInitInstance.isChangedBy(call, vm.config())))
            .distinct()
            .toList();
    return ParallelReads.map(vms, vm -> wasOnlyMade(vm) ? List.of(vm.vmid()) : List.<Integer>of())
        .stream()
        .flatMap(List::stream)
        .collect(Collectors.toSet());
  }

  /** A VM that has moved may have run elsewhere. */
  private boolean wasOnlyMade(ObservedGuest vm) {
    Queue<UnreadPart> unread = new ConcurrentLinkedQueue<>();
    var lists = new TaskLists(proxmox, inventory, unread::add);
    NodeTask last =
        lists.of(vm.node(), query -> query.guest(vm.vmid())).stream()
            .filter(task -> task.upid().type().matches(TURNS))
            .min(NodeTask.NEWEST_FIRST)
            .orElse(null);
    String type = last == null ? "qmdestroy" : last.upid().type();
    return (type.equals("qmcreate") || (type.equals("qmdestroy") && wasOnlyCloned(vm, lists)))
        && unread.isEmpty();
  }

  /**
   * A clone's task has the VMID of its source, so only a journal ties it to the clone. While the
   * nodes list that task, they have forgotten no later one.
   */
  private boolean wasOnlyCloned(ObservedGuest vm, TaskLists lists) {
    Upid clone = cloning(vm.vmid());
    if (clone == null || !inventory.nodes().keySet().stream().allMatch(inventory::online)) {
      return false;
    }
    List<Upid> since =
        lists.read(query -> query.since(clone.startTime())).stream().map(NodeTask::upid).toList();
    return since.contains(clone)
        && since.stream()
            .noneMatch(task ->
                task.id().equals(Integer.toString(vm.vmid())) && task.type().matches(TURNS));
  }

  private @Nullable Upid cloning(int vmid) {
    return StreamSupport.stream(history.runsAffecting(vmid).spliterator(), false)
        .flatMap(run -> run.steps().stream())
        .filter(step -> step.vmid() == vmid && step.operation() instanceof Operation.Clone)
        .flatMap(step -> step.upids().stream())
        .findFirst()
        .map(Upid::parse)
        .orElse(null);
  }
}
