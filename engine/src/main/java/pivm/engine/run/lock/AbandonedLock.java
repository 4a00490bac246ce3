package pivm.engine.run.lock;

import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.proxmox.Proxmox;

/** The cluster lock that a killed run has left, on a machine that won't run again. */
public final class AbandonedLock {
  private AbandonedLock() {}

  /**
   * Removes the lock's pools if they all belong to this machine. Otherwise, their next holder does.
   *
   * @param tokens those that only this machine has
   * @throws PivmException if its run is still going on
   */
  public static void remove(Proxmox proxmox, List<String> tokens, Instant now) {
    var pools = new LockPools(proxmox, LockPools.over(proxmox));
    SortedMap<String, String> all = pools.read().pools();
    List<String> own =
        all.values().stream()
            .filter(
                comment -> tokens.stream().anyMatch(one -> comment.contains(" " + one + " on ")))
            .toList();
    if (own.stream().anyMatch(comment -> LockComment.isAlive(comment, now))) {
      throw new PivmException(
          ExitCode.BLOCKED,
          "Nothing was changed: a run is using this login. Try again when it has finished.");
    }
    if (own.size() == all.size()) {
      all.reversed().keySet().forEach(pools::remove);
    }
  }
}
