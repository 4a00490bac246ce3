package pivm.gitops.reason;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.memory.observed.ObservedChange;
import pivm.engine.report.ObservedText;
import pivm.engine.run.activity.OwnChange;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.RecordCodec.Adapter;
import pivm.proxmox.json.Json;

/**
 * Explains why a guest's fields have their current values.
 *
 * @param guest the guest's name
 * @param unknown what could not be looked up, with the reason
 * @param manifestUnreadable true if it is unknown what the manifest declares; not part of the JSON
 */
public record GuestReasons(
    int vmid, String guest, List<Reason> fields, List<String> unknown, boolean manifestUnreadable) {
  public GuestReasons {
    fields = List.copyOf(fields);
    unknown = List.copyOf(unknown);
  }

  /**
   * Explains why one field has its current value.
   *
   * @param field {@code memory}; empty for the guest as a whole
   * @param read false if the value could not be read
   * @param value the value in Proxmox; null if it isn't set or could not be read
   * @param pending null if the value is already in effect
   * @param declared null if no manifest declares it
   * @param run the last run that set it; null if there is none
   * @param manual a later change that was made outside PIVM; null if none is known
   */
  public record Reason(
      String field,
      boolean read,
      @Nullable String value,
      @Nullable PendingValue pending,
      @Nullable Declared declared,
      @Nullable SetByRun run,
      @Nullable ManualEdit manual) {}

  /**
   * A value that only takes effect when the guest restarts.
   *
   * @param current the value until then; null if it isn't set
   */
  public record PendingValue(@Nullable String current) {}

  /**
   * The part of a manifest that declares a value.
   *
   * @param part {@code its entry}, {@code profile web} or {@code defaults}
   * @param value the value as written in the manifest
   * @param commit the commit that introduced the value; null if there is none, or it is unknown
   */
  public record Declared(
      String file, int line, String part, String value, InGit history, @Nullable Origin commit) {}

  /** The state of a declared value in git. */
  public enum InGit {
    COMMITTED("committed"),
    UNCOMMITTED("not committed"),
    NO_REPOSITORY("not in git"),
    UNKNOWN("unknown");

    private final String word;

    InGit(String word) {
      this.word = word;
    }

    /** Returns the word in JSON. */
    String word() {
      return word;
    }
  }

  /**
   * A commit.
   *
   * @param requested who requested it, if PIVM proposed it
   * @param mergedBy the author of its merge; null if it wasn't merged, or git doesn't show it
   */
  public record Origin(
      String id,
      String author,
      Instant at,
      String title,
      List<String> requested,
      @Nullable String mergedBy) {}

  /**
   * A run that set a value.
   *
   * @param from the earlier value; null if there was none, or it is unknown
   * @param to the new value; null if it was removed, or is unknown
   */
  public record SetByRun(
      String run,
      Instant at,
      String by,
      List<String> approvedBy,
      OwnChange.Action did,
      @Nullable String from,
      @Nullable String to) {}

  /**
   * A change that was made outside PIVM.
   *
   * @param at null if not recorded
   * @param by the user who set the present value; empty if not recorded
   * @param editors if that user isn't known: those who edited the guest in ways that Proxmox
   *     doesn't record
   * @param observed null if PIVM hasn't seen the value before it
   */
  public record ManualEdit(
      @Nullable Instant at, List<String> by, List<String> editors, @Nullable Observed observed) {}

  /**
   * A change that was made between two readings.
   *
   * @param what the old and new value, in words and without free text
   */
  public record Observed(String id, Instant after, Instant seen, String what) {
    /**
     * @param field empty for all fields
     */
    static @Nullable Observed of(@Nullable ObservedChange change, String field) {
      if (change == null) {
        return null;
      }
      ObservedChange.Field own = change.field(field);
      return new Observed(
          change.id(),
          change.after(),
          change.seen(),
          ObservedText.what(own == null ? change : change.with(List.of(own), null), false));
    }
  }

  /** The reasons as data. */
  public Json.Obj json() {
    Json.Builder form = Json.object();
    codec()
        .write(this)
        .members()
        .forEach((name, value) -> {
          if (!name.equals("manifestUnreadable")) {
            form.put(name, value);
          }
        });
    return form.build();
  }

  static RecordCodec codec() {
    return RecordCodec.COMMON
        .withNames(Map.of("mergedBy", "merged_by", "approvedBy", "approved_by"))
        .with(
            Adapter.word(InGit.class, InGit::word),
            Adapter.word(OwnChange.Action.class, OwnChange.Action::word));
  }
}
