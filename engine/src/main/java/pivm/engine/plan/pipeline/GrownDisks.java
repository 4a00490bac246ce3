package pivm.engine.plan.pipeline;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.kinds.guest.RunOptionSteps;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.observe.LoadReader;
import pivm.engine.report.plan.DiskGrowth;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;

/**
 * The disks that have grown without their file systems, in the VMs that are applied by name. They
 * are only read if the run is to enlarge file systems.
 *
 * @param disks their keys, by VMID
 */
record GrownDisks(Inventory inventory, SortedMap<Integer, List<String>> disks) {
  static GrownDisks read(Proxmox proxmox, Pipeline.Scope scope, Inventory inventory) {
    var disks = new TreeMap<Integer, List<String>>();
    for (int vmid : scope.runOptions().growFileSystems() ? scope.guests() : List.<Integer>of()) {
      ObservedGuest vm = inventory.guest(vmid);
      if (vm != null && vm.type() == GuestType.QEMU && scope.fields().ofGuest(vmid).isAll()) {
        disks.put(
            vmid,
            DiskGrowth.withRoom(vm, new LoadReader(proxmox).fileSystems(vm, new ArrayList<>())));
      }
    }
    disks.values().removeIf(List::isEmpty);
    return new GrownDisks(inventory, disks);
  }

  PlanningNeeds and(PlanningNeeds others) {
    return disks.isEmpty()
        ? others
        : others.and(PlanningNeeds.forReview(new TreeSet<>(disks.keySet()), inventory));
  }

  Plan in(Plan plan) {
    Plan all = plan;
    for (var grown : disks.entrySet()) {
      ObservedGuest vm = Objects.requireNonNull(inventory.guest(grown.getKey()));
      for (String disk : grown.getValue()) {
        all = RunOptionSteps.withFileSystem(all, vm, disk);
      }
    }
    return all;
  }
}
