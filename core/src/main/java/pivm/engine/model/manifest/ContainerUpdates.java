package pivm.engine.model.manifest;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings of {@code pivm update containers} and {@code pivm update vms}.
 *
 * @param schedule the timer's schedule, a systemd calendar expression
 * @param include the containers to update; empty for all
 * @param exclude containers that are never updated
 * @param startStopped true to start stopped containers, update them and stop them again
 * @param parallel the number of containers updated at the same time on one node
 * @param parallelPerStorage the number of containers updated at the same time on one storage
 * @param reboot true to restart a container if its upgrade requires it
 * @param healthCheck a command to run in the container; null to compare the container's services
 *     before and after the update instead
 * @param rollback true to roll a failed container back to the snapshot that this run took
 * @param unprotectedAccepted true to update containers for which neither a snapshot nor a backup is
 *     possible
 * @param lockWait seconds to wait for a locked package manager
 * @param timeout time limit for an upgrade in minutes
 * @param vms the VMs to update; empty for none
 * @param groups selectors, each of which defines a group of guests that are updated one after the
 *     other
 * @param tryFirst true to update a container only if the update first succeeds on a copy restored
 *     from a backup
 */
public record ContainerUpdates(
    String schedule,
    List<GuestSelector> include,
    List<GuestSelector> exclude,
    boolean startStopped,
    int parallel,
    int parallelPerStorage,
    boolean reboot,
    @Nullable String healthCheck,
    boolean rollback,
    boolean unprotectedAccepted,
    int lockWait,
    int timeout,
    int keepLogsDays,
    boolean dryRun,
    List<GuestSelector> vms,
    List<GuestSelector> groups,
    boolean tryFirst) {
  public ContainerUpdates {
    include = List.copyOf(include);
    exclude = List.copyOf(exclude);
    vms = List.copyOf(vms);
    groups = List.copyOf(groups);
  }
}
