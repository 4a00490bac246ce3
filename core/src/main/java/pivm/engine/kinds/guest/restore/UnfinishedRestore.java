package pivm.engine.kinds.guest.restore;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.GuestBasis;
import pivm.engine.kinds.guest.compare.StepChain;
import pivm.engine.model.inventory.DiskKeeper;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.ReattachOperation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanBasis;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.Step;
import pivm.proxmox.config.GuestConfig;

/**
 * A restore or re-creation that has begun and not ended. It holds what the cluster forgets when the
 * old guest is destroyed.
 *
 * @param source the VMID in the request; it differs from {@code vmid} for a copy
 * @param options name the backup that was chosen; null for a re-creation
 * @param plan the id of its plan
 * @param home the node that the old guest was on
 * @param node the node that the new guest is put on
 * @param made true if the new guest is known to be complete
 * @param rest the operations that follow the creation of the new guest and are not known to be done
 * @param settling the ids of the steps that have yet to give a re-created guest its entry's
 *     settings before it starts; null if there are none
 * @param cards the network cards of the old guest; null if none were recorded
 * @param unused true if the present guest is a re-created one that no run has started, and no other
 *     run has changed
 */
public record UnfinishedRestore(
    int vmid,
    int source,
    @Nullable RestoreOptions options,
    String plan,
    Instant since,
    String home,
    String node,
    @Nullable String pool,
    boolean made,
    List<Operation> rest,
    @Nullable List<String> settling,
    @Nullable SortedMap<String, String> cards,
    boolean unused) {

  public UnfinishedRestore {
    rest = List.copyOf(rest);
    cards =
        cards == null || cards.isEmpty()
            ? null
            : Collections.unmodifiableSortedMap(new TreeMap<>(cards));
    settling = settling == null || settling.isEmpty() ? null : List.copyOf(settling);
  }

  /**
   * True if a guest is only what an interrupted re-creation has left, so that the record describes
   * the original better than it does.
   */
  public boolean hasLeft(@Nullable ObservedGuest guest) {
    return unused && guest != null && !guest.running();
  }

  /** Returns the disks that have yet to be attached to the new guest. */
  public List<GuestDisk> disks() {
    return rest.stream()
        .flatMap(one ->
            one instanceof Operation.Configure attach
                ? GuestDisk.of(GuestConfig.of(attach.type(), Setting.values(attach.set()))).stream()
                : Stream.empty())
        .toList();
  }

  /** {@code the restore of guest 210 from local:backup/…}. */
  public String subject() {
    return options == null
        ? "the re-creation of guest " + vmid
        : "the restore of guest " + vmid + " from " + options.backup();
  }

  /** Plans the operations that are left once the new guest exists. */
  public Plan finish(ObservedGuest guest, @Nullable DesiredGuest entry, Inventory inventory) {
    boolean staysOff =
        options == null && entry != null && entry.power() == DesiredGuest.Power.STOPPED;
    var chain = new StepChain(vmid, guest.node());
    List<FieldChange> fields = new ArrayList<>();
    List<String> notes = new ArrayList<>(List.of("this finishes " + subject()));
    var basis = new TreeMap<Integer, PlanBasis>(Map.of(vmid, GuestBasis.of(vmid, guest)));
    ObservedGuest keeper = DiskKeeper.of(vmid, inventory);
    if (keeper != null) {
      if (keeper.config() == null) {
        return RestorePlanner.refused(guest.asSubject(), KeeperSteps.unread(keeper), inventory);
      }
      var disks = DataDisks.all(keeper);
      boolean emptied = !disks.keySet().removeIf(key -> guest.value(key) != null);
      KeeperSteps.giveBack(chain, guest.type(), keeper.vmid(), vmid, disks.keySet(), emptied);
      disks.forEach((key, disk) -> fields.add(new FieldChange(key, null, disk.volume())));
      notes.add(KeeperSteps.note(keeper, disks.keySet()));
      basis.put(keeper.vmid(), GuestBasis.of(keeper.vmid(), keeper));
    }
    for (Operation operation : rest) {
      if (operation instanceof GuestFileOperation.SetRawLines) {
        notes.add(
            "it has been used since, so it doesn't get its former raw lines; the backup has them");
        continue;
      }
      boolean start = operation instanceof Operation.Start;
      if (start && (guest.running() || staysOff)) {
        continue;
      }
      String name =
          operation instanceof ReattachOperation back
              ? back.step()
              : start ? "start" : source == vmid ? Step.ATTACH : "detach";
      chain.add(name, operation, ChangeEffect.NONE, start ? guest.maxMemory() : 0, Set.of());
      fields.add(
          start
              ? new FieldChange("power", "stopped", "running")
              : new FieldChange(name, null, "completed"));
    }
    var change = Change.of(guest, ChangeAction.CHANGE, "asked", fields, notes);
    return Planner.assemble(
        chain.isEmpty() ? List.of() : List.of(change),
        chain.steps(),
        List.of(),
        inventory.unknown(),
        basis,
        List.of(plan));
  }
}
