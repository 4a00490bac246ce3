package pivm.comparison;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the sequences may use on a cluster.
 *
 * @param more further storages for disks and backups
 * @param image a disk image to import; null if there is none
 */
record Playground(
    String node,
    int firstVmid,
    int lastVmid,
    String vmStorage,
    String containerStorage,
    List<String> more,
    String template,
    @Nullable String image) {

  static Playground of(Map<String, String> environment) {
    String[] ends = needed(environment, "VMIDS").split("-", -1);
    return new Playground(
        needed(environment, "NODE"),
        Integer.parseInt(ends[0].strip()),
        Integer.parseInt(ends[ends.length - 1].strip()),
        needed(environment, "VM_STORAGE"),
        needed(environment, "CT_STORAGE"),
        Stream.of(environment.getOrDefault("PIVM_E2E_MORE_STORAGES", "").split(","))
            .filter(id -> !id.isBlank())
            .toList(),
        needed(environment, "CT_TEMPLATE"),
        environment.get("PIVM_E2E_IMPORT"));
  }

  static String needed(Map<String, String> environment, String name) {
    return Objects.requireNonNull(
        environment.get("PIVM_E2E_" + name), "PIVM_E2E_" + name + " is not set");
  }

  /** Returns the storages that may get disks and backups. */
  List<String> storages() {
    List<String> all = new ArrayList<>(List.of(vmStorage, containerStorage));
    all.addAll(more);
    return all.stream().distinct().toList();
  }

  /** The start of the names of all storages, pools, jobs and rules that the sequences create. */
  String prefix() {
    return "compare" + firstVmid + "-";
  }
}
