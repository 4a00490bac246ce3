package pivm.engine.model.inventory;

import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.config.BooleanText;

/**
 * The guests that a backup job selects (pve-manager, {@code get_included_guests} in PVE/VZDump.pm).
 *
 * @param listed the VMIDs that the job backs up or, with {@code all}, those that it leaves out
 * @param node null for all nodes
 */
public record BackupSelection(
    boolean enabled,
    boolean all,
    @Nullable String pool,
    Set<String> listed,
    @Nullable String node) {

  /** Reads the selection from a job's fields. Pass null for any field that isn't set. */
  public static BackupSelection of(Function<String, @Nullable String> job) {
    boolean all = BooleanText.isOn(job.apply("all")) && job.apply("pool") == null;
    String listed = Objects.requireNonNullElse(job.apply(all ? "exclude" : "vmid"), "");
    return new BackupSelection(
        !"0".equals(job.apply("enabled")),
        all,
        job.apply("pool"),
        Stream.of(listed.split("[,;\\s]+"))
            .filter(vmid -> !vmid.isEmpty())
            .collect(Collectors.toUnmodifiableSet()),
        job.apply("node"));
  }

  public boolean covers(ObservedGuest guest) {
    return covers(guest.vmid(), guest.pool(), guest.node());
  }

  /** True if the job selects a guest by its VMID. */
  public boolean lists(int vmid) {
    return !all && listed.contains(Integer.toString(vmid));
  }

  /** True if the job would back up a guest that is in the given pool and on the given node. */
  public boolean covers(int vmid, @Nullable String inPool, String onNode) {
    boolean chosen =
        pool != null ? pool.equals(inPool) : all != listed.contains(Integer.toString(vmid));
    return enabled && chosen && (node == null || node.equals(onNode));
  }

  /** True if this selection is certain to cover every guest that another selection covers. */
  public boolean includes(BackupSelection other) {
    boolean wider =
        all
            ? listed.isEmpty() || (other.all && other.listed.containsAll(listed))
            : !other.all && Objects.equals(pool, other.pool) && listed.containsAll(other.listed);
    return !other.enabled || (enabled && wider && (node == null || node.equals(other.node)));
  }
}
