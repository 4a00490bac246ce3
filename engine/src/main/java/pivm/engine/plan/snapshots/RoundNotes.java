package pivm.engine.plan.snapshots;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.rails.ScheduledSnapshot;
import pivm.engine.store.CachedDocument;
import pivm.engine.store.Store;

/** What this machine's rounds have found. It can be lost. Thread-safe. */
final class RoundNotes {
  /** How a guest's last turn has ended. */
  enum Result {
    DONE,
    /** The turn has begun; its process may have been killed. */
    OPEN,
    /** The guest was held, busy or away, which is no fault of the schedule. */
    EXCUSED,
    /** Something has to be mended first. */
    PREVENTED,
    FAILED,
    FROZEN
  }

  /**
   * @param latest the time of its latest scheduled snapshot; null if none is known
   * @param at the time of the result
   * @param why the reason for a bad result
   * @param leftOut how many snapshots a full storage has prevented since the latest
   * @param lastLeftOut the time of the last of these
   */
  record Note(
      int vmid,
      @Nullable Instant latest,
      Result result,
      Instant at,
      String why,
      int leftOut,
      Instant lastLeftOut) {

    Note ended(Result other, Instant now, String reason) {
      return new Note(vmid, latest, other, now, reason, leftOut, lastLeftOut);
    }

    Note having(@Nullable Instant taken) {
      return taken != null && taken.equals(latest)
          ? this
          : new Note(vmid, taken, result, at, why, 0, Instant.EPOCH);
    }

    Note leavingOut(Instant now) {
      return new Note(vmid, latest, result, at, why, leftOut + 1, now);
    }
  }

  record Stored(List<Note> guests) {}

  private final CachedDocument<Stored> document;
  private final Map<Integer, Note> notes = new ConcurrentHashMap<>();

  RoundNotes(Store store) {
    this.document = new CachedDocument<>(store, "troubles/snapshots", Stored.class);
    Stored stored = document.read();
    if (stored != null) {
      stored.guests().forEach(note -> notes.put(note.vmid(), note));
    }
  }

  Note of(int vmid) {
    Note note = notes.get(vmid);
    return note != null
        ? note
        : new Note(vmid, null, Result.DONE, Instant.EPOCH, "", 0, Instant.EPOCH);
  }

  /**
   * Returns what a guest's configuration tells without a call: its {@code parent} is the snapshot
   * that was last taken or rolled back to. Null if that is no scheduled one.
   */
  static @Nullable Instant shownBy(@Nullable ObservedGuest guest) {
    String parent = guest == null ? null : guest.value("parent");
    return parent == null ? null : ScheduledSnapshot.timeIn(parent);
  }

  static boolean hasNone(ObservedGuest guest) {
    return guest.config() != null && guest.value("parent") == null;
  }

  void change(int vmid, UnaryOperator<Note> change) {
    notes.put(vmid, change.apply(of(vmid)));
  }

  /** Stores the notes of some guests, and forgets the others. */
  void save(Set<Integer> scheduled) {
    notes.keySet().retainAll(scheduled);
    document.write(new Stored(List.copyOf(new TreeMap<>(notes).values())));
  }
}
