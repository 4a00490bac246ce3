package pivm.engine.kinds.guest.restore;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.GuestBasis;
import pivm.engine.kinds.guest.compare.StepChain;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.backup.BackupTerms;
import pivm.engine.rails.backup.LastBackup;
import pivm.engine.rails.backup.RequestedBackup;
import pivm.engine.text.SpelledNumbers;

/**
 * Plans a backup requested by a user.
 *
 * @param storage null to let PIVM choose
 * @param note the user's words for the backup's notes; null for none
 */
public record BackupPlanner(@Nullable String storage, @Nullable String note, RailPolicy policy) {

  public Plan plan(ObservedGuest guest, Inventory inventory) {
    int vmid = guest.vmid();
    LastBackup backup = RequestedBackup.of(guest, storage, note, inventory, policy);
    Operation.Backup operation = backup.operation();
    if (operation == null) {
      return RestorePlanner.refused(
          guest.asSubject(), "it can't be backed up: " + backup.refusal(), inventory);
    }
    var chain = new StepChain(vmid, guest.node());
    // A node makes one backup at a time (pve-manager, PVE/VZDump.pm getlock).
    chain.add("backup", operation, ChangeEffect.NONE, 0, Set.of("vzdump " + guest.node()));
    List<String> notes = new ArrayList<>();
    var terms = new BackupTerms(operation, guest, inventory, policy);
    notes.add(
        terms.size()
            + "; "
            + terms.disturbance()
            + "; the backup is protected, so it stays until you delete it"
            + terms.excludedPaths());
    if (note != null && !note.isBlank()) {
      notes.add("its note: " + note.strip());
    }
    List<String> lacking =
        GuestDisk.of(guest).stream().filter(disk -> !disk.inBackup()).map(GuestDisk::key).toList();
    if (!lacking.isEmpty()) {
      notes.add(
          "it doesn't contain " + SpelledNumbers.list(lacking) + ", which Proxmox doesn't back up");
    }
    var change =
        Change.of(
            guest,
            ChangeAction.CHANGE,
            "asked",
            List.of(new FieldChange("backup", null, "to " + operation.storage())),
            notes);
    return Planner.ofOne(
        change, chain.steps(), inventory, Map.of(vmid, GuestBasis.of(vmid, guest)));
  }
}
