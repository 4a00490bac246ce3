package pivm.engine.model.inventory;

import java.time.Instant;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a guest.
 *
 * @param taken null if unknown
 * @param parent the previous snapshot; null for the first
 * @param withMemory true if it includes the memory
 * @param state {@code prepare} or {@code delete} if a task was interrupted, else null
 * @param config the guest's configuration in the snapshot, by config key; empty if not read
 */
public record Snapshot(
    String name,
    @Nullable Instant taken,
    String description,
    @Nullable String parent,
    boolean withMemory,
    @Nullable String state,
    SortedMap<String, String> config) {

  public Snapshot {
    config = Collections.unmodifiableSortedMap(new TreeMap<>(config));
  }

  public Snapshot(
      String name,
      @Nullable Instant taken,
      String description,
      @Nullable String parent,
      boolean withMemory,
      @Nullable String state) {
    this(name, taken, description, parent, withMemory, state, new TreeMap<>());
  }

  public Snapshot withConfig(SortedMap<String, String> values) {
    return new Snapshot(name, taken, description, parent, withMemory, state, values);
  }

  /** The CD-ROM drives of the VM in the snapshot, by config key; empty if not read. */
  public SortedMap<String, String> drives() {
    var found = new TreeMap<>(config);
    found.values().removeIf(value -> !value.contains("media=cdrom"));
    return found;
  }

  /** False if the task that was taking or deleting the snapshot was interrupted. */
  public boolean complete() {
    return state == null;
  }
}
