package pivm.engine.run.workers.oci;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.operation.Operation;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.work.Wait;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.workers.health.HealthCheck;
import pivm.engine.run.workers.health.HealthDiagnosis;
import pivm.proxmox.GuestType;
import pivm.proxmox.command.NodeShell;

/** Finds out whether a container works with its root disk. */
record ImageTrial(ImageContainer container, NodeShell nodes, Duration steady) {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /** Starts the container, and returns what is wrong with it; null if nothing is. */
  @Nullable String fault(@Nullable GuestHealth health) {
    String fault = startFault();
    return fault == null ? healthFault(health) : fault;
  }

  private @Nullable String startFault() {
    WorkContext context = container.context();
    TaskEnd start =
        context.run(new Operation.Start(GuestType.LXC, container.vmid()), container.node());
    if (!start.ok() && !container.running()) {
      return "it didn't start: " + start.exitStatus();
    }
    // HA restarts a container that ends, which only shows in its uptime.
    var uptime = new AtomicLong();
    boolean stayed =
        context.await(
            Wait.upTo(steady),
            () -> {
              long now = container.uptime();
              return now >= uptime.getAndSet(now);
            },
            up ->
                up && uptime.get() < steady.toSeconds() ? "checking that it stays running" : null);
    return stayed ? null : "it stopped right after its start";
  }

  private @Nullable String healthFault(@Nullable GuestHealth health) {
    if (health == null) {
      return null;
    }
    HealthDiagnosis found = diagnosis(health, health.within());
    if (!found.works() && !found.fails()) {
      container.context().remark("its health can't be checked: " + found.reason());
    }
    return found.fails() ? "it failed its health check: " + found.reason() : null;
  }

  /**
   * Like {@link #fault}, but insists on the start. A container that has ended counts as stopped
   * while its systemd unit still cleans up, and until then a start does nothing (pve-container,
   * src/PVE/LXC.pm {@code vm_start}).
   */
  @Nullable String faultAfterReturn(@Nullable GuestHealth health) {
    String fault =
        container
            .context()
            .await(Wait.upTo(PATIENCE).every(Duration.ofSeconds(5)), this::startFault);
    return fault == null ? healthFault(health) : fault;
  }

  HealthDiagnosis diagnosis(GuestHealth health, Duration within) {
    WorkContext context = container.context();
    var check = new HealthCheck(context.proxmox(), context.time(), nodes);
    return context.await(
        Wait.upTo(within),
        () -> {
          ObservedGuest guest = context.observer().guest(container.vmid());
          return guest == null || !guest.running()
              ? new HealthDiagnosis(HealthDiagnosis.State.FAILS, "it is no longer running")
              : check.diagnose(guest, health);
        },
        found -> found.works() ? null : found.reason());
  }
}
