package pivm.engine.rails.rebuild;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Storage;

/**
 * The backups that a node sees on a storage.
 *
 * @param backups by VMID; null if they can't be listed
 */
public record BackupPlace(
    String storage, String node, @Nullable Map<Integer, List<Storage.Volume>> backups) {
  List<Storage.Volume> of(int vmid) {
    return backups == null ? List.of() : backups.getOrDefault(vmid, List.of());
  }
}
