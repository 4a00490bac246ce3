package pivm.engine.model.identity;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the nodes' task logs say about a VMID since its guest was last seen. A clone is missing,
 * because its task has the source's VMID.
 *
 * @param events the successful tasks, oldest first
 * @param gap why tasks may be missing; empty if none can be
 */
public record GuestTasks(List<Event> events, String gap) {
  public static final GuestTasks NONE = new GuestTasks(List.of(), "");
  public static final GuestTasks UNREAD = new GuestTasks(List.of(), "the task logs weren't read");

  /** The tasks that put another guest in a VMID's place, or make room for one. */
  public enum Action {
    DESTROY,
    CREATE,
    /** A restore whose backup isn't known. */
    RESTORE,
    RESTORE_OF_THIS_VMID,
    RESTORE_OF_OTHER_VMID;

    boolean restores() {
      return this != DESTROY && this != CREATE;
    }
  }

  /**
   * @param at its start, by its node's clock
   * @param saved the guest in the restored backup; null if unknown
   */
  public record Event(Action action, Instant at, String user, @Nullable GuestIdentity saved) {
    String byWhomAndWhen() {
      return "by " + user + " on " + LocalDate.ofInstant(at, ZoneOffset.UTC);
    }
  }

  public GuestTasks {
    events = List.copyOf(events);
  }

  /** Leaves out what began up to a time, by the nodes' clocks. */
  public GuestTasks after(Instant time) {
    return new GuestTasks(events.stream().filter(one -> one.at.isAfter(time)).toList(), gap);
  }

  @Nullable Event first(Action action) {
    return events.stream().filter(one -> one.action == action).findFirst().orElse(null);
  }
}
