package pivm.engine.procedures.node;

import java.time.Duration;
import java.time.Instant;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.TaskQuery;

/**
 * After a boot, a node lets its {@code startall-onboot-delay} pass, and only then begins the task
 * that starts its guests in their order (pve-manager, services/pve-guests.service).
 */
public final class StartAll {
  private static final Duration LONGEST_DELAY = Duration.ofMinutes(5);

  /** The delay only begins once Proxmox's services are up. */
  private static final Duration MARGIN = Duration.ofMinutes(3);

  private StartAll() {}

  /** True while a node starts its guests, or waits to do so. */
  public static boolean isUnfinished(Proxmox proxmox, String node) {
    // In this order, a task that begins between the two readings isn't missed.
    return isDelayed(proxmox, node)
        || !TaskQuery.active(node).type("startall").running(proxmox).isEmpty();
  }

  private static boolean isDelayed(Proxmox proxmox, String node) {
    Duration uptime = HostReader.uptime(proxmox, node);
    if (uptime.compareTo(LONGEST_DELAY.plus(MARGIN)) >= 0) {
      return false;
    }
    long delay =
        proxmox
            .call(ApiCall.get("/nodes/" + node + "/config"))
            .asObject()
            .integer("startall-onboot-delay", 0);
    if (delay == 0 || uptime.compareTo(MARGIN.plusSeconds(delay)) >= 0) {
      return false;
    }
    Instant boot = HostReader.time(proxmox, node).minus(uptime);
    return TaskQuery.all(node).type("startall").since(boot).read(proxmox).isEmpty();
  }
}
