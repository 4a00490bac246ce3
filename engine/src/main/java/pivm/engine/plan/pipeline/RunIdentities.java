package pivm.engine.plan.pipeline;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.memory.Duty;
import pivm.engine.memory.OpenRequest;
import pivm.engine.memory.Owed;
import pivm.engine.memory.RequestRecord;
import pivm.engine.memory.Run;
import pivm.engine.memory.RunChanges;
import pivm.engine.memory.observed.ObservedChange;
import pivm.engine.memory.observed.ObservedUndo;
import pivm.engine.model.identity.Fate;
import pivm.engine.model.identity.GuestIdentity;
import pivm.engine.model.identity.Judgement;
import pivm.engine.model.identity.SameGuest;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.GuestRunChanges;
import pivm.engine.model.plan.UndoRemainder;
import pivm.engine.observe.IdentityReader;

/** Asks {@link SameGuest} about the guests of earlier runs, before those are resumed or undone. */
public final class RunIdentities {
  private final PipelineContext context;
  private @Nullable IdentityReader reader;

  public RunIdentities(PipelineContext context) {
    this.context = context;
  }

  /** True if a guest may not be the one that an unfinished request was about. */
  public boolean isAnother(Owed owed, @Nullable ObservedGuest guest) {
    return guest != null
        && judge(List.of(owed.run()), owed.open().identity(guest.vmid()), owed.open().at(), guest)
            .fate()
            .mayBeAnother();
  }

  /** Like {@link #isAnother}, for all guests of a request. */
  public Predicate<ObservedGuest> replacedSince(OpenRequest begun) {
    List<Owed> own =
        context.requests().owed(Duty.class).stream()
            .filter(one -> one.open().isSame(begun))
            .toList();
    return guest -> own.stream().anyMatch(one -> isAnother(one, guest));
  }

  /** Leaves out the changes to guests that have been replaced since, and names each of them. */
  public RunChanges ofOwnGuests(
      RequestRecord record, RunChanges changes, Inventory seen, Consumer<UndoRemainder> left) {
    if (changes.vmids().isEmpty() || record.observed() != null) {
      return changes;
    }
    reader = new IdentityReader(context.proxmox(), seen, context.time().now());
    var guests = new TreeMap<>(changes.guests());
    List<Work> works = new ArrayList<>(changes.works());
    for (int vmid : changes.vmids()) {
      ObservedGuest guest = seen.guest(vmid);
      GuestRunChanges done = guests.get(vmid);
      if (guest == null || (done != null && done.destroyed())) {
        continue;
      }
      Judgement found =
          judge(
              record.runs(),
              GuestIdentity.parseOrNull(record.asked().guests().get(Integer.toString(vmid))),
              record.asked().at(),
              guest);
      if (found.fate().mayBeAnother()) {
        guests.remove(vmid);
        works.removeIf(work -> work.vmid() == vmid);
        left.accept(
            new UndoRemainder(
                guest.subject(),
                "it is left unchanged, since it "
                    + (found.fate() == Fate.REPLACED ? "is" : "may be")
                    + " a different guest: "
                    + found.reason(),
                ""));
      }
    }
    return new RunChanges(guests, changes.objects(), works, null);
  }

  /**
   * @param before the guest when the runs began; null if that isn't known
   */
  private Judgement judge(
      List<Run> runs, @Nullable GuestIdentity before, Instant begun, ObservedGuest guest) {
    List<Run.StepRecord> steps =
        runs.stream()
            .flatMap(run -> run.steps().stream())
            .filter(step -> step.vmid() == guest.vmid())
            .toList();
    Run.StepRecord making =
        steps.reversed().stream().filter(VmidHistory::makesGuest).findFirst().orElse(null);
    // The time of one of its own tasks doesn't depend on this machine's clock.
    Instant own =
        making != null
            ? VmidHistory.taskStart(making)
            : steps.stream()
                .flatMap(step -> Stream.ofNullable(VmidHistory.taskStart(step)))
                .findFirst()
                .map(start -> start.minusSeconds(1))
                .orElse(null);
    if ((making != null && own == null) || (before == null && runs.getLast().planned().isEmpty())) {
      // Nothing tells the request's own tasks from those of others.
      return Judgement.UNSEEN;
    }
    GuestIdentity earlier =
        before == null || making != null ? GuestIdentity.named(guest.type(), null) : before;
    return SameGuest.judge(
        earlier.at(begun),
        guest,
        () ->
            own == null
                ? reader().tasks(guest, earlier.at(begun))
                : reader().tasks(guest.vmid(), begun).after(own));
  }

  private IdentityReader reader() {
    if (reader == null) {
      reader =
          new IdentityReader(context.proxmox(), context.observer().outline(), context.time().now());
    }
    return reader;
  }

  /**
   * Returns the record to undo. For a change in Proxmox, the cluster says if its guest is the same.
   */
  public RequestRecord toUndo(String id) {
    ObservedChange change = ObservedChange.isId(id) ? context.records().observed(id) : null;
    String identity = change == null ? null : change.identity();
    if (change == null || identity == null) {
      return context.records().of(id);
    }
    int vmid = change.object().vmid();
    Inventory seen = context.observer().observe(Set.of(vmid));
    Judgement guest =
        new IdentityReader(context.proxmox(), seen, context.time().now())
            .judge(vmid, GuestIdentity.parse(identity));
    return RequestRecord.of(
        ObservedUndo.of(change, guest.fate()), context.requests().owed(Duty.class));
  }
}
