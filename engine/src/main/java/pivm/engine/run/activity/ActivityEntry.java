package pivm.engine.run.activity;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.memory.observed.ObjectKey;
import pivm.engine.model.operation.GuestCommand;
import pivm.proxmox.Upid;
import pivm.proxmox.config.CachedPatterns;
import pivm.proxmox.json.ReadValues;

/**
 * A change to the cluster by a user or program.
 *
 * @param by user or token, as Proxmox names it
 * @param vmid the guest that was changed; 0 for other objects
 * @param subject {@code vm 103 db-01}, {@code node pve-1}; empty if {@code what} includes the
 *     object
 * @param description {@code started}, {@code memory 2048}
 * @param failed true if Proxmox reported an error
 * @param task the task's UPID; for an edit by PIVM without a task, the ID of its run; empty for
 *     others
 * @param type null if PIVM only displays changes of this type
 * @param edits the settings that Proxmox logged for the change; empty if it logged none
 */
public record ActivityEntry(
    Instant at,
    String by,
    int vmid,
    String subject,
    String description,
    boolean failed,
    String task,
    @Nullable ActivityType type,
    List<Edit> edits) {
  private static final String RAN = "ran: ";

  /**
   * A change to one setting.
   *
   * @param value null if the setting was removed
   */
  public record Edit(String key, @Nullable String value) {
    public Edit {
      if (value != null) {
        ReadValues.report(key, value);
      }
    }

    private String words() {
      return value == null ? "no " + key : key + " " + value;
    }
  }

  public ActivityEntry {
    edits = List.copyOf(edits);
  }

  /** Creates an entry that is for display only. */
  ActivityEntry(
      Instant at,
      String by,
      int vmid,
      String subject,
      String description,
      boolean failed,
      String task) {
    this(at, by, vmid, subject, description, failed, task, null, List.of());
  }

  /** Returns the entry for a change without a task. */
  static ActivityEntry of(Instant at, String by, int vmid, String subject, ActivityType type) {
    return new ActivityEntry(at, by, vmid, subject, type.words(), false, "", type, List.of());
  }

  /**
   * Returns the entry for a change of settings; {@code edits} is empty if the individual settings
   * weren't logged.
   */
  static ActivityEntry of(Instant at, String by, int vmid, String subject, List<Edit> edits) {
    if (edits.isEmpty()) {
      return of(at, by, vmid, subject, ActivityType.CONFIGURED);
    }
    String description = String.join("; ", edits.stream().map(Edit::words).toList());
    return new ActivityEntry(at, by, vmid, subject, description, false, "", null, edits);
  }

  /** Returns the entry for a command that a run has sent to a guest. */
  static ActivityEntry ofCommand(
      Instant at, String by, int vmid, String subject, String text, boolean failed, String run) {
    return new ActivityEntry(at, by, vmid, subject, RAN + text, failed, run);
  }

  /** Returns the entry without the text of its command, if it has one. */
  public ActivityEntry withoutCommand() {
    return description.startsWith(RAN)
        ? ofCommand(at, by, vmid, subject, GuestCommand.HIDDEN, failed, task)
        : this;
  }

  /** Returns the keys of the settings that were logged for the change. */
  public List<String> keys() {
    return edits.stream().map(Edit::key).toList();
  }

  boolean isAny(Set<ActivityType> types) {
    return type != null && types.contains(type);
  }

  /** True if it is a task whose type matches a pattern. */
  public boolean isTask(String types) {
    Upid upid = Upid.parse(task);
    return upid != null && CachedPatterns.matches(types, upid.type());
  }

  /** True for a call in a node's own log that may have written an object other than a guest. */
  boolean writes(ObjectKey object) {
    return task.isEmpty()
        && object.vmid() == vmid
        && (vmid > 0 ? keys().contains(ObjectKey.FIREWALL) : object.isWrittenAt("/" + subject));
  }
}
