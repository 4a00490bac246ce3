package pivm.engine.plan.books;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import pivm.engine.PivmException;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.observe.NodeClock;
import pivm.engine.run.lock.AbandonedLock;
import pivm.proxmox.PoolList;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;

/** Tidies PIVM's records in the cluster when a machine logs out. */
public final class Leftovers {
  private Leftovers() {}

  /**
   * Removes the machine's abandoned lock, and expired holds.
   *
   * @return a sentence for each of PIVM's pools that stays
   * @throws PivmException if a run is using one of the tokens
   */
  public static List<String> removePools(Proxmox proxmox, List<String> tokens, Instant now) {
    AbandonedLock.remove(proxmox, tokens, now);
    Supplier<Map<String, String>> comments = () -> PoolList.read(proxmox).comments();
    try {
      new HoldPools(new Pools(proxmox, comments, false))
          .removeExpired(NodeClock.agreed(proxmox, now));
    } catch (PivmException | ProxmoxException.Forbidden staying) {
      // They are named below.
    }
    return comments.get().keySet().stream()
        .filter(name -> name.startsWith(Cluster.LOCK_POOLS) && !name.contains("/"))
        .filter(name -> !name.equals(AppliedRecord.POOL) && !name.equals(StartRecord.POOL))
        .sorted()
        .map(name ->
            "The pool "
                + name
                + (HoldPools.isOwn(name)
                    ? " stays, since its hold or emergency stop binds every machine. Deleting the pool ends that."
                    : RefusalPools.KIND.has(name)
                        ? " stays, since it keeps every machine from making declined changes. Deleting the pool ends that."
                        : " stays, since it is the lock of a run."))
        .toList();
  }
}
