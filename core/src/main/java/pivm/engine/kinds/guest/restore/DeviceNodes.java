package pivm.engine.kinds.guest.restore;

import java.util.List;

/**
 * Recognizes the restore of an unprivileged container that only failed at device nodes, such as
 * those in Postfix's chroot. Proxmox can't create them there, and removes the container.
 */
public final class DeviceNodes {
  private DeviceNodes() {}

  /** True if a task's whole log shows that everything else was unpacked. */
  public static boolean areOnlyFailure(List<String> log) {
    List<String> errors =
        log.stream()
            .filter(
                line -> line.startsWith("tar: ") && !line.contains("Exiting with failure status"))
            .toList();
    return log.stream().anyMatch(line -> line.startsWith("restoring '"))
        && !errors.isEmpty()
        && errors.stream().allMatch(line -> line.contains("Cannot mknod"));
  }
}
