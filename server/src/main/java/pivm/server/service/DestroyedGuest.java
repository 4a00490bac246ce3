package pivm.server.service;

import java.util.List;
import pivm.server.service.GuestView.RestorePoint;

/**
 * A guest that no longer exists.
 *
 * @param name its declared name, or {@code Guest 125}
 * @param backups newest first
 * @param complete false if a storage couldn't be listed
 * @param absent true if its entry declares it as absent
 * @param mayStart true if the user may also start it
 * @param obstacle why the user can't restore it; empty if they can
 */
public record DestroyedGuest(
    int vmid,
    String name,
    List<RestorePoint> backups,
    boolean complete,
    boolean absent,
    boolean mayStart,
    String obstacle) {}
