package pivm.engine.procedures.guestupdate;

import java.io.IOException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.inside.GuestShell;
import pivm.engine.run.workers.script.GuestScript;
import pivm.proxmox.GuestType;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeShell;

/**
 * Queries running guests in parallel, with a limit on the number of simultaneous queries per node.
 */
final class ContainerProbe {
  private static final int PER_NODE = 4;

  private final NodeShell shell;

  private final GuestShell guests;

  ContainerProbe(NodeShell shell, GuestShell guests) {
    this.guests = guests;
    this.shell = shell;
  }

  /** The result for one container. */
  sealed interface ProbeResult {
    /**
     * @param manager the package manager; {@code none} if the system is not supported
     * @param newer number of upgradable packages in its package lists; 0 if not known
     * @param recentUpgrade the id of an upgrade that completed within the last three hours; null if
     *     there wasn't one
     * @param restart the reason why a restart is needed, for example because an earlier upgrade
     *     replaced libraries in use; null if not needed
     */
    record Running(
        String name,
        String manager,
        int newer,
        @Nullable String recentUpgrade,
        @Nullable String restart)
        implements ProbeResult {}

    record Windows() implements ProbeResult {}

    record Unknown(String reason) implements ProbeResult {}
  }

  /**
   * Queries the containers.
   *
   * @param unknown selects the containers whose package lists are also checked, in order to
   *     estimate the duration of their first upgrade
   * @return results by VMID, only for guests that PIVM may run commands in
   * @throws InterruptedException if the thread is interrupted
   */
  SortedMap<Integer, ProbeResult> ask(
      Iterable<ObservedGuest> running, AccessRights rights, Predicate<ObservedGuest> unknown)
      throws InterruptedException {
    var found = new ConcurrentSkipListMap<Integer, ProbeResult>();
    Map<String, Semaphore> room = new TreeMap<>();
    var asking = new TreeMap<Integer, Thread>();
    try {
      for (ObservedGuest guest : running) {
        if (guest.type() == GuestType.LXC
            ? shell.reaches(guest.node())
            : rights.has("/vms/" + guest.vmid(), "VM.GuestAgent.Unrestricted")) {
          Semaphore place = room.computeIfAbsent(guest.node(), _ -> new Semaphore(PER_NODE));
          asking.put(
              guest.vmid(),
              Thread.ofVirtual()
                  .start(() -> found.put(guest.vmid(), ask(guest, place, unknown.test(guest)))));
        }
      }
      for (Thread one : asking.values()) {
        one.join();
      }
    } finally {
      asking.values().forEach(Thread::interrupt);
    }
    return found;
  }

  private ProbeResult ask(ObservedGuest guest, Semaphore place, boolean lists) {
    try {
      place.acquire();
      try {
        String[] words = lists ? new String[] {"probe", "pending"} : new String[] {"probe"};
        var location = GuestLocation.of(guest);
        if (guests.isWindows(location)) {
          return new ProbeResult.Windows();
        }
        return parse(
            guests.run(location, GuestScript.UPGRADE.command(words)).orFail("its script").output());
      } finally {
        place.release();
      }
    } catch (IOException | ProxmoxException cannot) {
      return new ProbeResult.Unknown(String.valueOf(cannot.getMessage()));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return new ProbeResult.Unknown("it was not asked");
    }
  }

  static ProbeResult parse(String output) {
    Map<String, String> words = new TreeMap<>();
    for (String line : output.split("\n")) {
      int space = line.indexOf(' ');
      words.put(
          space < 0 ? line : line.substring(0, space),
          space < 0 ? "" : line.substring(space + 1).strip());
    }
    String manager = words.getOrDefault("manager", "");
    if (manager.isEmpty()) {
      return new ProbeResult.Unknown("its operating system is unknown");
    }
    String name = words.getOrDefault("name", "");
    String newer = words.getOrDefault("pending", "");
    return new ProbeResult.Running(
        name.isEmpty() ? words.getOrDefault("os", "") : name,
        manager,
        newer.matches("\\d{1,6}") ? Integer.parseInt(newer) : 0,
        words.get("lately"),
        words.get("restart"));
  }
}
