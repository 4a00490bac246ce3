package pivm.engine.run.workers.command;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.inside.GuestShell;
import pivm.engine.run.work.Wait;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.workers.health.GuestHealthChecks;
import pivm.engine.run.workers.health.HealthDiagnosis;
import pivm.engine.run.workers.script.RunningServices;
import pivm.proxmox.ProxmoxException;

/**
 * Finds out what a command has broken in one guest, as an update does: a service or Docker
 * container that ran no longer does, or the health check passed and now fails.
 */
final class Breakage {
  /** Long enough for a service that restarts itself, and short enough for a person who waits. */
  private static final Wait SERVICES = Wait.upTo(Duration.ofSeconds(6)).unlessStopped();

  private final GuestShell shell;
  private final GuestLocation guest;
  private final WorkContext context;
  private final List<String> broken = new ArrayList<>();
  private final List<String> unchecked = new ArrayList<>();
  private @Nullable RunningServices services;
  private @Nullable GuestHealth health;
  private @Nullable GuestHealthChecks checks;

  Breakage(GuestShell shell, GuestLocation guest, WorkContext context) {
    this.shell = shell;
    this.guest = guest;
    this.context = context;
  }

  /**
   * Notes what works before the command.
   *
   * @param declared null if the guest has no health check
   */
  void before(@Nullable GuestHealth declared, Supplier<GuestHealthChecks> allowed)
      throws InterruptedException {
    try {
      services = RunningServices.before(shell, guest);
    } catch (IOException unread) {
      unchecked.add("its services weren't checked: " + unread.getMessage());
    }
    if (declared != null) {
      checks = allowed.get();
      HealthDiagnosis found = diagnose(declared);
      if (found.works()) {
        health = declared;
      } else {
        unchecked.add(
            (found.fails()
                    ? "its health check didn't pass before the command: "
                    : "its health wasn't checked: ")
                + found.reason());
      }
    }
  }

  /** Adds what no longer works to the command's result. */
  CommandResult after(CommandResult result) {
    if (context.stopping()) {
      return result.with(List.of(), List.of("it wasn't checked, because the run was stopped"));
    }
    if (services != null) {
      compare(services);
    }
    GuestHealth passed = health;
    if (passed != null) {
      HealthDiagnosis now =
          context.await(
              Wait.upTo(broken.isEmpty() ? passed.within() : Duration.ZERO).unlessStopped(),
              () -> diagnose(passed),
              found -> found.works() ? null : "for its health check to pass");
      if (now.fails()) {
        broken.add("its health check fails: " + now.reason());
      } else if (!now.works()) {
        unchecked.add("its health wasn't checked: " + now.reason());
      }
    }
    return result.with(broken, unchecked);
  }

  private void compare(RunningServices before) {
    try {
      context
          .await(
              SERVICES,
              () -> before.missingFrom(RunningServices.now(shell, guest)),
              missing -> missing.isEmpty() ? null : "for " + missing.getFirst() + " to run again")
          .forEach(name -> broken.add(name + " no longer runs"));
    } catch (IOException silent) {
      broken.add(
          isOff() ? "the guest no longer runs" : "it no longer answers: " + silent.getMessage());
    }
  }

  private boolean isOff() {
    try {
      ObservedGuest now = context.observer().guest(guest);
      return now == null || !now.running();
    } catch (ProxmoxException unread) {
      return false;
    }
  }

  private HealthDiagnosis diagnose(GuestHealth check) throws InterruptedException {
    return Objects.requireNonNull(checks).diagnose(guest.vmid(), check);
  }
}
