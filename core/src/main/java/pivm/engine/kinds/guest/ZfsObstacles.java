package pivm.engine.kinds.guest;

import java.util.List;

/**
 * What prevents a rollback, and only ZFS knows.
 *
 * @param later later snapshots that Proxmox doesn't list, as {@code DATASET@NAME}
 * @param lacking the datasets on which the snapshot itself has been destroyed
 * @param unread the datasets whose snapshots couldn't be listed, each with the reason
 */
public record ZfsObstacles(List<String> later, List<String> lacking, List<String> unread) {
  public static final ZfsObstacles NONE = new ZfsObstacles(List.of(), List.of(), List.of());

  boolean prevents() {
    return !later.isEmpty() || !lacking.isEmpty();
  }
}
