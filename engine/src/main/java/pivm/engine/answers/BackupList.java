package pivm.engine.answers;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.backup.BackupStatus;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.observe.BackupReader;
import pivm.engine.plan.ClusterSession;

/**
 * The finished backups with one VMID, newest first. Their guest may no longer exist.
 *
 * @param unread the storages that may have more
 * @param listed false if Proxmox silently hides this guest's backups from the account
 */
public record BackupList(List<Storage.Volume> all, List<UnreadPart> unread, boolean listed) {
  static final BackupList UNREAD = new BackupList(List.of(), List.of(), false);

  public record Of(int vmid, Inventory seen) implements Query<BackupList> {
    @Override
    public BackupList answer(ClusterSession cluster, Visibility viewer) {
      List<UnreadPart> unread = new CopyOnWriteArrayList<>();
      return new BackupList(
              new BackupReader(cluster.connection().proxmox()).volumes(vmid, seen, unread),
              unread,
              BackupStatus.isListed(seen, vmid)
                  && BackupStatus.isListed(seen.withRights(viewer.rights()), vmid))
          .seenBy(viewer);
    }
  }

  /** Those that can be restored. */
  public List<Storage.Volume> usable() {
    return all.stream().filter(Storage.Volume::usableBackup).toList();
  }

  public BackupList seenBy(Visibility viewer) {
    return new BackupList(
        all.stream()
            .filter(one -> viewer.seesBackup(Objects.requireNonNull(one.owner()), one.id()))
            .toList(),
        unread,
        listed);
  }
}
