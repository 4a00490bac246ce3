package pivm.engine.orders.records;

import java.time.Instant;
import java.util.List;
import java.util.SortedSet;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.Query;
import pivm.engine.model.identity.Fate;
import pivm.engine.model.identity.GuestIdentity;
import pivm.engine.model.identity.GuestMatch;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.Instruction;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.edit.NamedGuest;
import pivm.engine.plan.pipeline.EntryIdentities;
import pivm.engine.rails.Actor;

/** Records a person's word on whether a guest is the one that its entry was written for. */
public record IdentifyGuest(GuestMatch match, ObservedGuest guest, boolean same)
    implements Instruction.Brief<Boolean> {
  /** Reads a guest, and throws a {@link PivmException} if that can't be said about it. */
  public static Query<IdentifyGuest> checked(int vmid, boolean same) {
    return (cluster, _) -> {
      requirePerson(cluster);
      DesiredGuest entry = cluster.declared().guests().guest(vmid);
      if (entry == null) {
        throw new PivmException(
            ExitCode.FAILED,
            "No manifest declares guest " + vmid + ". To declare it: pivm import " + vmid);
      }
      var identities = EntryIdentities.read(cluster.context(), List.of(vmid));
      ObservedGuest guest = NamedGuest.in(identities.seen(), vmid);
      GuestMatch match = identities.of(entry);
      if (match == null || match.fate() == Fate.UNSEEN) {
        throw new PivmException(
            ExitCode.FAILED, guest.subject() + " can't be read now, or is still being created.");
      }
      if (same && guest.type() != entry.type()) {
        throw new PivmException(ExitCode.FAILED, match.refusal(guest) + ".");
      }
      if (!same && match.fate().isSame()) {
        throw new PivmException(
            ExitCode.FAILED,
            "Nothing tells "
                + guest.subject()
                + " from the guest of its entry. To drop the entry anyway: pivm guest forget "
                + vmid);
      }
      return new IdentifyGuest(match, guest, same);
    };
  }

  private static void requirePerson(ClusterSession cluster) {
    if (!(cluster.caller().actor() instanceof Actor.Human)) {
      throw new PivmException(
          ExitCode.NOT_PERMITTED, "Only a person can say whether a guest was replaced.");
    }
  }

  @Override
  public Boolean carryOut(ClusterManager manager) {
    requirePerson(manager);
    Instant now = manager.time().now();
    GuestIdentity identity = same ? GuestIdentity.of(guest, now) : match.earlier().asGone().at(now);
    manager.context().base().change(next -> next.identify(match.vmid(), identity));
    return same;
  }

  /**
   * Drops what is known of guests whose entries were removed, so that a new entry isn't a rename.
   */
  public record Forget(SortedSet<Integer> vmids) implements Instruction.Brief<Boolean> {
    @Override
    public Boolean carryOut(ClusterManager manager) {
      manager.context().base().change(next -> next.forget(vmids));
      return true;
    }
  }
}
