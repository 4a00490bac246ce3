package pivm.engine.model.backup;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.engine.model.inventory.BackupJob;

/**
 * A backup job with the guests and disks that Proxmox says it includes.
 *
 * @param guests the disks by VMID
 */
public record JobContent(BackupJob job, SortedMap<Integer, Disks> guests) {

  /** The keys of a guest's disks, without CD-ROM and cloud-init drives. */
  public record Disks(List<String> included, List<String> excluded) {}

  public JobContent {
    guests = Collections.unmodifiableSortedMap(new TreeMap<>(guests));
  }

  /** Returns a copy that lists only the given guests. */
  JobContent of(Set<Integer> vmids) {
    var some = new TreeMap<>(guests);
    some.keySet().retainAll(vmids);
    return new JobContent(job, some);
  }

  /** Returns true if the job backs up the guest when it runs. */
  boolean covers(int vmid) {
    return job.enabled() && guests.containsKey(vmid);
  }
}
