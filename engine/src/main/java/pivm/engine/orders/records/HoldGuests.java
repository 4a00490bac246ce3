package pivm.engine.orders.records;

import java.time.Instant;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.Instruction;
import pivm.engine.plan.books.Reach;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Hold;

/**
 * Puts guests on hold. An assistant can't change a hold, and a hold of several guests doesn't
 * shorten one.
 *
 * @param entries the manifests' entries, whose next change ends a hold
 * @param by names the caller in the hold's reason
 * @param until null for no time limit
 */
public record HoldGuests(
    SortedSet<Integer> vmids, DesiredState entries, String by, Instant now, @Nullable Instant until)
    implements Instruction.Brief<HoldGuests.Result> {
  /**
   * @param held the new holds
   * @param left why each of the other guests has none
   */
  public record Result(Map<Integer, Hold> held, Map<Integer, String> left, Reach reach) {}

  /**
   * @throws PivmException if the only guest doesn't exist
   */
  @Override
  public Result carryOut(ClusterManager manager) {
    Actor actor = manager.caller().actor();
    boolean keepsLonger = vmids.size() > 1 && until != null;
    Map<Integer, Hold> known =
        keepsLonger || actor instanceof Actor.Assistant ? manager.books().holds() : Map.of();
    var held = new TreeMap<Integer, Hold>();
    var left = new TreeMap<Integer, String>();
    for (int vmid : vmids) {
      DesiredGuest entry = entries.guest(vmid);
      Hold before = known.get(vmid);
      if (before != null
          && (entry == null ? before.hasExpired(now) : !before.isActive(entry, now))) {
        before = null;
      }
      // Another machine's manifests may declare a guest that these don't.
      if (entry == null && manager.connection().observer().guest(vmid) == null) {
        String why = "Guest " + vmid + " doesn't exist, and is not in any manifest.";
        if (vmids.size() == 1) {
          throw new PivmException(ExitCode.FAILED, why);
        }
        left.put(vmid, why);
      } else if (before != null && actor instanceof Actor.Assistant) {
        left.put(
            vmid,
            "Guest %d already has a hold, which only a person can change: %s."
                .formatted(vmid, before.reason()));
      } else if (before != null && until != null && !before.hasExpired(until)) {
        left.put(vmid, "Guest " + vmid + " already has a longer hold: " + before.reason() + ".");
      } else {
        String binds = entry == null ? Hold.ANY_ENTRY : Hold.entry(entry);
        held.put(vmid, new Hold(vmid, now, Hold.Cause.HELD, "held by " + by, binds, until));
      }
    }
    return new Result(held, left, manager.books().hold(held.values()));
  }
}
