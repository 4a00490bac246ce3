package pivm.engine.rebuild;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.identity.SameGuest;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.plan.pipeline.LostGuests;
import pivm.engine.plan.record.LostGuest;
import pivm.engine.plan.record.LostGuest.State;
import pivm.proxmox.config.GuestConfig;

/** Finds out what a guest is that exists under the VMID of a missing one. */
record PresentGuests(LastConfigs configs, Survivors survivors, LostGuests lost) {
  LostGuest judge(LostGuest guest, ObservedGuest present) {
    GuestConfig config = present.config();
    if (config == null) {
      return guest.noting("it can't be read on " + present.node());
    }
    if (present.isBeingCreated() || present.isRemnant()) {
      return guest.in(
          State.MISSING,
          List.of(
              "it is only half restored; once no task works on it, remove it on %s: %2$s unlock %3$d; %2$s destroy %3$d"
                  .formatted(present.node(), present.type().command(), guest.vmid())));
    }
    if (lost.isRecreated(guest.vmid())) {
      return guest.in(State.SKIPPED, List.of("a person has created it empty"));
    }
    GuestConfig expected = expected(guest, present.node());
    if (guest.state() == State.BEGUN && expected == null) {
      return guest.noting(
          "its backup can't be read, so it is unknown whether "
              + present.subject()
              + " came from it");
    }
    if (expected == null || !SameGuest.byMarks(expected, config)) {
      return guest.in(
          State.KEPT,
          List.of(
              present.subject() + " has its VMID, and was left as it is",
              "take the VMID out of the manifests' permissions, rules and jobs, which would now apply to that guest",
              "to restore it under another VMID: pivm guest restore "
                  + guest.vmid()
                  + " --as next"));
    }
    return guest.state() == State.BEGUN
        ? guest.in(State.RESTORED, guest.notes())
        : guest.restoredByHand(
            survivors.unattached(
                guest.vmid(), present.node(), FormerCluster.text(config.values())));
  }

  /**
   * Returns the configuration that a guest would have if it had been restored; null if it is
   * unknown.
   */
  private @Nullable GuestConfig expected(LostGuest guest, String node) {
    GuestConfig last = guest.hasTriedBackup() ? null : configs.last(guest);
    return last != null ? last : survivors.saved(guest, node);
  }
}
