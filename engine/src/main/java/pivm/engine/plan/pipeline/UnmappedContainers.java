package pivm.engine.plan.pipeline;

import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import pivm.engine.kinds.guest.compare.NewIdMap;
import pivm.engine.memory.Run;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.NodeTask;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.GuestFileFacts;
import pivm.engine.observe.TaskLists;
import pivm.engine.run.history.History;
import pivm.proxmox.Proxmox;
import pivm.proxmox.config.GuestConfig;

/**
 * Finds the containers whose creation was interrupted before they got their {@code lxc.idmap}, and
 * whose disks nobody has used since.
 */
record UnmappedContainers(Inventory inventory, Proxmox proxmox, History history) {
  /** The tasks that leave a container's files as they are. */
  private static final String HARMLESS = "vz(del)?snapshot|vzdump|resize";

  /** Only reads more for a stopped container that has no raw lines, and should have a map. */
  Set<Integer> among(DesiredState entries, GuestFileFacts read) {
    return inventory.existing(read.rawLines().keySet()).stream()
        .filter(guest -> {
          List<String> lines = WaitingLines.declared(entries, guest.vmid());
          List<String> map = lines == null ? List.of() : RawLines.idMap(lines);
          GuestConfig config = read.completed(guest).config();
          return !map.isEmpty()
              && !guest.running()
              && read.unread(guest.vmid()) == null
              && config != null
              && RawLines.own(config).isEmpty()
              && wasInterrupted(guest.vmid(), map)
              && wasOnlyMade(guest);
        })
        .map(ObservedGuest::vmid)
        .collect(Collectors.toSet());
  }

  /** An attempt to write the map may have given some files their new owners already. */
  private boolean wasInterrupted(int vmid, List<String> map) {
    for (Run run : history.runsAffecting(vmid)) {
      for (Run.StepRecord step : run.stepsOf(vmid).toList().reversed()) {
        if (step.operation() instanceof GuestFileOperation.SetRawLines set
            && !(RawLines.idMap(set.lines()).equals(map) && NewIdMap.isRepeatable(map))) {
          return false;
        }
        if (step.operation() instanceof Operation.Create create) {
          return !create.restores()
              && run.notDone().stream()
                  .anyMatch(
                      one -> one.vmid() == vmid && one.is(GuestFileOperation.SetRawLines.class));
        }
      }
    }
    return false;
  }

  private boolean wasOnlyMade(ObservedGuest guest) {
    Queue<UnreadPart> unread = new ConcurrentLinkedQueue<>();
    return new TaskLists(proxmox, inventory, unread::add)
            .of(guest.node(), query -> query.guest(guest.vmid())).stream()
                .filter(task -> !task.upid().type().matches(HARMLESS))
                .min(NodeTask.NEWEST_FIRST)
                .filter(task -> task.upid().type().equals("vzcreate") && task.hasSucceeded())
                .isPresent()
        && unread.isEmpty();
  }
}
