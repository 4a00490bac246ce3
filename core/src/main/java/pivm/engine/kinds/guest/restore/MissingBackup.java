package pivm.engine.kinds.guest.restore;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.plan.Advice;
import pivm.engine.model.plan.Obstacle;
import pivm.proxmox.GuestType;

/** Explains why no backup matches the options of a restore, and what to do. */
record MissingBackup(int vmid, RestoreOptions choices, Inventory inventory) {

  Obstacle obstacle(@Nullable GuestType type, Subject subject) {
    String node = choices.node();
    if (node != null && !inventory.online(node)) {
      return new Obstacle(
          subject,
          inventory.node(node) != null
              ? node + " is offline"
              : "there is no node "
                  + node
                  + "; the cluster has "
                  + String.join(", ", inventory.nodes().keySet()));
    }
    FoundBackup otherBackup = FoundBackup.of(vmid, type, choices, null, inventory);
    if (otherBackup != null && node != null) {
      return new Obstacle(
          subject,
          node
              + " can't read "
              + otherBackup.volume().id()
              + "; restore it on "
              + otherBackup.node());
    }
    if (otherBackup != null) {
      return new Obstacle(subject, "its backup " + otherBackup.elsewhere());
    }
    List<String> flawed = FoundBackup.flawed(vmid, choices, Long.MIN_VALUE, inventory);
    Storage.Volume safety = FoundBackup.beforeRestore(vmid, type, inventory);
    if (safety != null
        && choices.backup() == null
        && FoundBackup.of(vmid, type, RestoreOptions.LATEST, null, inventory) == null) {
      return new Obstacle(
          subject,
          "it has no usable backup except a safety backup from before an earlier restore"
              + (flawed.isEmpty() ? "" : "; " + flawed.getFirst()),
          Advice.command(
              "to restore the safety backup",
              RestoreAdvice.command(vmid, safety.id())
                  + (choices.as() == null ? "" : " --as next")));
    }
    if (!flawed.isEmpty()) {
      return new Obstacle(subject, "it has no usable backup: " + flawed.getFirst());
    }
    if (choices.until() != null
        && FoundBackup.of(vmid, type, RestoreOptions.LATEST, null, inventory) != null) {
      return new Obstacle(
          subject,
          "it has no backup from that date or earlier",
          Advice.command("to list its backups", "pivm guest show " + vmid));
    }
    if (!inventory.rights().has("/vms/" + vmid, "VM.Backup")) {
      return new Obstacle(
          subject,
          "reading its backups requires VM.Backup on /vms/"
              + vmid
              + (inventory.guest(vmid) == null
                  ? ", and a pool grants nothing on a guest that is gone"
                  : ""),
          Advice.of("have that granted, or ask an administrator to restore it"));
    }
    return new Obstacle(
        subject,
        choices.backup() == null
            ? "no backup of it was found on any visible storage; choose one with --backup"
                + RestoredDisks.surviving(vmid, inventory).map("; "::concat).orElse("")
            : "its backup " + choices.backup() + " was not found on any visible storage");
  }
}
