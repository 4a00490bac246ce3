package pivm.engine.run.workers.health;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.observe.Observer;
import pivm.engine.rails.rule.PrivilegedCommands;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;
import pivm.proxmox.command.NodeShell;

/** Runs the health checks declared for guests. */
public final class GuestHealthChecks {
  private static final Duration PAUSE = Duration.ofSeconds(2);

  private final HealthCheck check;
  private final Observer observer;
  private final TimeSource time;

  public GuestHealthChecks(HealthCheck check, Observer observer, TimeSource time) {
    this.check = check;
    this.observer = observer;
    this.time = time;
  }

  /**
   * Checks the guests that are declared as running and actually are running.
   *
   * @param vmids the guests to check
   */
  public SortedMap<Integer, HealthDiagnosis> now(
      Collection<Integer> vmids, DesiredState declared, Inventory seen)
      throws InterruptedException {
    var found = new ConcurrentSkipListMap<Integer, HealthDiagnosis>();
    List<Thread> threads = new ArrayList<>();
    for (int vmid : new TreeSet<>(vmids)) {
      ObservedGuest guest = seen.guest(vmid);
      DesiredGuest entry = declared.guest(vmid);
      GuestHealth health = entry == null ? null : entry.health();
      if (guest != null && health != null && isDue(entry, guest)) {
        threads.add(
            Thread.ofVirtual()
                .start(() -> {
                  try {
                    boolean needsConfig =
                        guest.type() == GuestType.QEMU
                            && guest.config() == null
                            && (health.tcp() != null || health.http() != null);
                    found.put(
                        vmid, needsConfig ? diagnose(vmid, health) : check.diagnose(guest, health));
                  } catch (InterruptedException ended) {
                    Thread.currentThread().interrupt();
                  }
                }));
      }
    }
    for (Thread thread : threads) {
      thread.join();
    }
    return found;
  }

  /**
   * Checks all guests that are declared as running. A guest that is stopped or missing counts as
   * failed.
   */
  public SortedMap<Integer, HealthDiagnosis> all(DesiredState declared, Inventory seen)
      throws InterruptedException {
    var vmids = new TreeSet<Integer>();
    declared.guests().stream()
        .filter(one -> one.health() != null && staysUp(one))
        .forEach(one -> vmids.add(one.vmid()));
    var found = new TreeMap<>(now(vmids, declared, seen));
    vmids.forEach(vmid -> found.computeIfAbsent(vmid, _ -> down(seen.guest(vmid))));
    return found;
  }

  private static HealthDiagnosis down(@Nullable ObservedGuest guest) {
    return guest == null || guest.power() == PowerState.UNKNOWN
        ? new HealthDiagnosis(
            HealthDiagnosis.State.UNKNOWN, "it can't be found, or its node is offline")
        : new HealthDiagnosis(HealthDiagnosis.State.FAILS, "it is " + guest.power().word());
  }

  /** True if a guest has a check, runs, and is to keep running. */
  public static boolean isDue(@Nullable DesiredGuest entry, @Nullable ObservedGuest guest) {
    return entry != null
        && entry.health() != null
        && staysUp(entry)
        && guest != null
        && guest.running();
  }

  private static boolean staysUp(DesiredGuest entry) {
    return entry.power() == DesiredGuest.Power.RUNNING
        || entry.power() == DesiredGuest.Power.UNMANAGED;
  }

  /**
   * Checks guests until they are healthy or their time limit has passed.
   *
   * @param since start of the time limit
   */
  public SortedMap<Integer, HealthDiagnosis> after(
      SortedMap<Integer, GuestHealth> guests, Instant since) throws InterruptedException {
    var found = new TreeMap<Integer, HealthDiagnosis>();
    for (var one : guests.entrySet()) {
      found.put(one.getKey(), after(one.getKey(), one.getValue(), since));
    }
    return found;
  }

  /**
   * Bases the result on the last check. An interruption of PIVM just as the time limit runs out
   * must not be mistaken for a failure of the guest.
   */
  private HealthDiagnosis after(int vmid, GuestHealth health, Instant since)
      throws InterruptedException {
    while (true) {
      HealthDiagnosis now = diagnose(vmid, health);
      if (now.works() || !time.now().isBefore(since.plus(health.within()))) {
        return now;
      }
      time.sleep(PAUSE);
    }
  }

  /** Checks a guest once, as it is now. */
  public HealthDiagnosis diagnose(int vmid, GuestHealth health) throws InterruptedException {
    try {
      ObservedGuest guest = observer.guest(vmid);
      if (guest == null) {
        return HealthDiagnosis.GOOD;
      }
      return guest.running()
          ? check.diagnose(guest, health)
          : new HealthDiagnosis(HealthDiagnosis.State.FAILS, "it is " + guest.power().word());
    } catch (ProxmoxException away) {
      return HealthCheck.of(away);
    }
  }

  /**
   * @param fromGit true if the entries are those of a commit
   */
  public static GuestHealthChecks allowedBy(
      AccessRights rights,
      boolean fromGit,
      Proxmox proxmox,
      Observer observer,
      NodeShell nodes,
      TimeSource time) {
    return new GuestHealthChecks(
        new HealthCheck(proxmox, time, nodes)
            .refusing(guest -> refusal(guest.vmid(), rights, fromGit, observer)),
        observer,
        time);
  }

  public static GuestHealthChecks withoutCommands(
      String why, Proxmox proxmox, Observer observer, NodeShell nodes, TimeSource time) {
    return new GuestHealthChecks(
        new HealthCheck(proxmox, time, nodes).refusing(_ -> why), observer, time);
  }

  /**
   * The health check's command runs as root in the guest, so the user who wrote the entry must have
   * permission to run commands in that guest. In a privileged container, only root has that.
   */
  private static @Nullable String refusal(
      int vmid, AccessRights rights, boolean fromGit, Observer observer) {
    if (!rights.has("/vms/" + vmid, "VM.Console")) {
      return "running a command in the guest requires VM.Console on /vms/" + vmid;
    }
    return fromGit && !rights.everything() && PrivilegedCommands.isPrivileged(observer.guest(vmid))
        ? "a command from git isn't run in a privileged container; check it with tcp or http instead"
        : null;
  }
}
