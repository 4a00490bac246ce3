package pivm.engine.procedures.node;

import java.time.Duration;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;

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
    ApiCall tasks = ApiCall.get("/nodes/" + node + "/tasks").with("typefilter", "startall");
    // In this order, a task that begins between the two readings isn't missed.
    return isDelayed(proxmox, node, tasks)
        || proxmox.call(tasks.with("source", "active")).objects().stream()
            .anyMatch(task -> !task.has("endtime"));
  }

  private static boolean isDelayed(Proxmox proxmox, String node, ApiCall tasks) {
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
    long boot = HostReader.time(proxmox, node).minus(uptime).getEpochSecond();
    return proxmox.call(tasks.with("source", "all").with("since", boot)).objects().isEmpty();
  }
}
