package pivm.server.service;

import java.util.List;

/**
 * The latest changes of a cluster or a guest.
 *
 * @param lines newest first
 * @param reading true while those made in Proxmox are missing, because they are still being read
 */
public record LatestChanges(List<ChangeLine> lines, boolean reading) {
  /** How many a guest's page shows. */
  public static final int OF_GUEST = 5;

  /**
   * Returns the changes behind a guest's differing fields; none unless they explain all of them.
   */
  public List<ChangeLine> behind(int vmid, List<GuestView.Field> differences) {
    List<ChangeLine> unkept =
        lines.stream()
            .filter(line -> line.vmid() == vmid && line.unkept() != null && line.revert().isOpen())
            .toList();
    List<String> fields =
        unkept.stream()
            .flatMap(line -> line.values().stream())
            .map(ChangeLine.Value::field)
            .toList();
    return differences.stream().map(GuestView.Field::name).allMatch(fields::contains)
        ? unkept
        : List.of();
  }
}
