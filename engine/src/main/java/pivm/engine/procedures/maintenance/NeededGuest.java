package pivm.engine.procedures.maintenance;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.run.work.Wait;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.workers.health.HealthCheck;
import pivm.engine.run.workers.health.HealthDiagnosis;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeShell;

/**
 * Waits for a newly started guest to become healthy before the guests that depend on it are
 * started.
 */
public record NeededGuest(WorkContext context, NodeShell shell) {

  private static final Duration STORAGES = Duration.ofMinutes(5);

  /**
   * Returns the health checks that the guest must pass; null if there are none. Checks that run a
   * command inside the guest are left out, since they need separate approval.
   */
  public static @Nullable GuestHealth checks(@Nullable DesiredGuest entry) {
    GuestHealth health = entry == null ? null : entry.health();
    return health == null
        ? null
        : new GuestHealth(health.tcp(), health.http(), health.agent(), null, health.within());
  }

  /**
   * Waits until the guest passes its checks, and adds a remark to the result if the wait times out.
   */
  public void await(ObservedGuest guest, GuestHealth health) throws InterruptedException {
    var check = new HealthCheck(context.proxmox(), context.time(), shell);
    String name = guest.type().manifestName() + " " + guest.vmid();
    String problem =
        context.await(
            Wait.upTo(health.within()).unlessStopped(),
            () -> {
              try {
                HealthDiagnosis found = check.diagnose(guest, health);
                return found.works() ? null : name + ": " + found.reason();
              } catch (ProxmoxException unread) {
                return name + ": " + String.valueOf(unread.getMessage()).strip();
              }
            });
    if (problem != null) {
      context.remark(problem + "; the guests that depend on it are started anyway");
    }
  }

  /** Waits until the online nodes report the storages that the guest serves as active. */
  void awaitServedStorages(ObservedGuest server) {
    context.await(
        Wait.upTo(STORAGES).unlessStopped(),
        () -> {
          Inventory seen = context.observer().outline();
          List<String> inactive =
              seen.storages().values().stream()
                  .filter(storage -> Dependencies.of(seen).serves(server, storage))
                  .filter(storage ->
                      seen.nodes().keySet().stream()
                          .anyMatch(node ->
                              seen.online(node) && storage.onNode(node) && !storage.usableOn(node)))
                  .map(Storage::id)
                  .toList();
          return inactive.isEmpty() ? null : "for the storage " + String.join(", ", inactive);
        });
  }
}
