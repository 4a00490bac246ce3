package pivm.engine.plan.snapshots;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.plan.snapshots.RoundNotes.Note;
import pivm.engine.plan.snapshots.RoundNotes.Result;
import pivm.engine.rails.ScheduledSnapshot;
import pivm.engine.rails.SnapshotTree;
import pivm.engine.rails.backup.SnapshotRotation;
import pivm.engine.run.settle.GuestUnlocker;
import pivm.proxmox.GuestType;
import pivm.proxmox.ProxmoxException;

/** One guest's part of a round: mend what a killed task has left, prune, take, and thaw. */
final class GuestTurn {
  private final SnapshotCalls calls;
  private final ObservedGuest guest;
  private final SnapshotRotation rotation;
  private final GuestUnlocker unlocker;
  private final BooleanSupplier hasStaleLock;
  private final Instant now;
  private Note note;

  /** True if a killed task may have left the guest frozen, and that couldn't be mended. */
  private boolean mayBeFrozen;

  /**
   * @param hasStaleLock checks whether the guest now has a lock that no task will remove
   */
  GuestTurn(
      SnapshotCalls calls,
      SnapshotRotation rotation,
      GuestUnlocker unlocker,
      BooleanSupplier hasStaleLock,
      Note note,
      Instant now) {
    this.calls = calls;
    this.guest = calls.guest();
    this.rotation = rotation;
    this.unlocker = unlocker;
    this.hasStaleLock = hasStaleLock;
    this.note = note;
    this.now = now;
  }

  /**
   * @param obstacle why no snapshot may be taken; null if one may
   * @param mayPrune false if a deletion would pause the guest
   */
  Note run(@Nullable String obstacle, boolean mayPrune) {
    try {
      List<Snapshot> all = calls.list();
      if (guest.lock() != null && !isLeftByRound(all)) {
        return note.ended(Result.EXCUSED, now, "");
      }
      boolean free = guest.lock() == null || unlock();
      mayBeFrozen = guest.running() && all.stream().anyMatch(this::isHalfTaken) && !calls.revive();
      note = free ? rotate(all, obstacle, mayPrune) : stillLocked();
    } catch (ProxmoxException.Locked meanwhile) {
      return note.ended(Result.EXCUSED, now, "");
    } catch (SnapshotCalls.Failed | ProxmoxException failed) {
      if (failed instanceof SnapshotCalls.Failed task && task.isByReplication() && !mayBeFrozen) {
        return note.ended(Result.EXCUSED, now, "");
      }
      note = note.ended(Result.FAILED, now, String.valueOf(failed.getMessage()).strip());
      unlockAfterFailure();
    }
    boolean thawed = calls.thaw();
    if (mayBeFrozen) {
      String commands =
          guest.type() == GuestType.QEMU
              ? "qm unlock %1$d; qm resume %1$d"
              : "pct unlock %1$d; " + SnapshotCalls.THAW_CONTAINER + "%1$d";
      return note.ended(
          Result.FROZEN,
          now,
          "an interrupted snapshot may have left it frozen; run as root on %s: %s"
              .formatted(guest.node(), commands.formatted(guest.vmid())));
    }
    return thawed
        ? note
        : note.ended(
            Result.FROZEN,
            now,
            "its file systems are still frozen after a snapshot; run on %s: qm guest cmd %d fsfreeze-thaw"
                .formatted(guest.node(), guest.vmid()));
  }

  private Note stillLocked() {
    return note.ended(Result.PREVENTED, now, "an interrupted snapshot has left it locked");
  }

  private Note rotate(List<Snapshot> all, @Nullable String obstacle, boolean mayPrune) {
    var kept = new ArrayList<>(ScheduledSnapshot.completeAmong(guest.vmid(), all));
    note = note.having(kept.isEmpty() ? null : kept.getLast().taken());
    if (mayPrune) {
      all.stream().filter(this::isHalfDone).forEach(this::deleteHalf);
    }
    if (!kept.isEmpty() && !rotation.isDue(kept.getLast().taken(), now)) {
      return note.ended(Result.DONE, now, "");
    }
    if (obstacle != null) {
      note = rotation.isDue(note.lastLeftOut(), now) ? note.leavingOut(now) : note;
      prune(mayPrune ? rotation.spent(kept, note.leftOut(), now) : List.of(), kept);
      return note.ended(Result.PREVENTED, now, obstacle);
    }
    prune(rotation.spentBeforeTaking(kept, now), kept);
    ScheduledSnapshot next = next(all);
    calls.take(next);
    // Each snapshot ends with a thaw.
    mayBeFrozen = false;
    kept.add(next);
    note = note.having(next.taken());
    prune(rotation.spent(kept, 0, now), kept);
    return note.ended(Result.DONE, now, "");
  }

  /** After the clock was set back, the name for this very second may be in use. */
  private ScheduledSnapshot next(List<Snapshot> all) {
    List<ScheduledSnapshot> own = ScheduledSnapshot.among(guest.vmid(), all);
    long number = own.isEmpty() ? 1 : own.getLast().number() + 1;
    return Stream.iterate(now, time -> time.plusSeconds(1))
        .map(time -> new ScheduledSnapshot(guest.vmid(), time, number))
        .filter(one -> SnapshotTree.named(one.name(), all) == null)
        .findFirst()
        .orElseThrow();
  }

  private void prune(List<ScheduledSnapshot> spent, List<ScheduledSnapshot> kept) {
    for (int at = 0; at < spent.size(); at++) {
      ScheduledSnapshot one = spent.get(at);
      calls.waits().checkNotStopping();
      // While an earlier one was deleted, somebody may have made this one their own.
      if (at == 0 || ScheduledSnapshot.among(guest.vmid(), calls.list()).contains(one)) {
        calls.delete(one.name(), false);
      }
      kept.remove(one);
    }
  }

  /**
   * Forcing leaves a busy snapshot on its storage, where nobody sees it. So an interrupted deletion
   * is first repeated as it was.
   */
  private void deleteHalf(Snapshot half) {
    calls.delete(half.name(), !"delete".equals(half.state()) || calls.foundNothingToDelete());
  }

  private boolean isHalfTaken(Snapshot snapshot) {
    return isHalfDone(snapshot) && "prepare".equals(snapshot.state());
  }

  private boolean isHalfDone(Snapshot snapshot) {
    return !snapshot.complete() && ScheduledSnapshot.is(guest.vmid(), snapshot);
  }

  /** A lock is only a round's if all that was interrupted is a scheduled snapshot. */
  private boolean isLeftByRound(List<Snapshot> all) {
    return all.stream().anyMatch(this::isHalfDone)
        && all.stream().allMatch(one -> one.complete() || isHalfDone(one))
        && hasStaleLock.getAsBoolean();
  }

  private boolean unlock() {
    return unlocker.unlock(guest.node(), guest.type(), guest.vmid());
  }

  /**
   * A failed deletion keeps its lock, which would make the next backup fail (pve-guest-common,
   * src/PVE/AbstractConfig.pm {@code snapshot_delete}).
   */
  private void unlockAfterFailure() {
    try {
      List<Snapshot> all = calls.list();
      if (isLeftByRound(all)) {
        var _ = unlock();
        mayBeFrozen |=
            guest.running() && all.stream().anyMatch(this::isHalfTaken) && !calls.revive();
      }
    } catch (ProxmoxException away) {
      // The next round finds the lock.
    }
  }
}
