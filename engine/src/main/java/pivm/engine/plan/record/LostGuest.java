package pivm.engine.plan.record;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.GuestType;

/**
 * A guest of the lost cluster, and how far it has come back.
 *
 * @param node where it was; null if unknown
 * @param running null if unknown
 * @param source the backup that was last tried, or {@link #DISKS}; null before the first attempt,
 *     and if a person has restored it
 * @param notes why it is missing or stopped, and what it lacks
 * @param survived the volumes that existed before its first restore, whose own can get the same
 *     names
 * @param withheld what it gets after its restore: see {@code SurvivingDisks#withheld}
 */
public record LostGuest(
    GuestType type,
    int vmid,
    String name,
    @Nullable String node,
    @Nullable String pool,
    @Nullable Boolean running,
    State state,
    @Nullable String source,
    List<String> notes,
    List<String> survived,
    SortedMap<String, String> withheld) {
  public static final String DISKS = "surviving disks";

  /** Ends the stored note about a disk that came back without its data. */
  public static final String NOT_IN_BACKUP = " isn't in its backup";

  /** The names are stored. */
  public enum State {
    MISSING,
    /** A storage that may have its data can't be read. */
    UNKNOWN,
    /** A guest with its VMID may be the rebuild's own from now on. */
    BEGUN,
    /** It exists, but has yet to be configured and started. */
    RESTORED,
    BACK,
    /** Somebody else has created a guest with its VMID. */
    KEPT,
    SKIPPED
  }

  public static LostGuest of(
      GuestType type,
      int vmid,
      String name,
      @Nullable String node,
      @Nullable String pool,
      @Nullable Boolean running) {
    return new LostGuest(
        type,
        vmid,
        name,
        node,
        pool,
        running,
        State.MISSING,
        null,
        List.of(),
        List.of(),
        new TreeMap<>());
  }

  public LostGuest in(State next, List<String> why) {
    return new LostGuest(
        type, vmid, name, node, pool, running, next, source, why, survived, withheld);
  }

  public LostGuest begun(String from, List<String> gaps) {
    return new LostGuest(
        type, vmid, name, node, pool, running, State.BEGUN, from, gaps, survived, withheld);
  }

  public LostGuest restoredByHand(List<String> gaps) {
    return of(type, vmid, name, node, pool, running).in(State.BACK, gaps);
  }

  public LostGuest withDisks(List<String> volumes, SortedMap<String, String> settings) {
    return new LostGuest(
        type, vmid, name, node, pool, running, state, source, notes, volumes, settings);
  }

  public LostGuest noting(String note) {
    return in(state, Stream.concat(notes.stream(), Stream.of(note)).distinct().toList());
  }

  public boolean isBack() {
    return state == State.RESTORED || state == State.BACK;
  }

  /** True if another attempt would try to restore or start it. */
  public boolean isOpen() {
    return isAwaited() || state == State.RESTORED;
  }

  public boolean lacksData() {
    return notes.stream().anyMatch(note -> note.endsWith(NOT_IN_BACKUP));
  }

  public boolean isRestoredByHand() {
    return state == State.BACK && source == null;
  }

  public boolean hasTriedBackup() {
    return source != null && !source.equals(DISKS);
  }

  public boolean isAwaited() {
    return state == State.MISSING || state == State.UNKNOWN || state == State.BEGUN;
  }

  public String subject() {
    return (type.manifestName() + " " + vmid + " " + name).strip();
  }
}
