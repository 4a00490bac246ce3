package pivm.engine.rails.review;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.plan.MarkedNote;
import pivm.engine.model.plan.MarkedNote.Mark;
import pivm.engine.text.SpelledTime;

/**
 * The facts about a node that a user must see before the node is restarted or its network is
 * changed.
 *
 * @param at the time of the reading
 * @param services running services; unreadable without a root shell
 * @param guests running guests, as {@code lxc 210 proxy-01}
 * @param failover guests that HA moves to other nodes in the meantime, with their targets
 * @param quorum the effect on the quorum, as a sentence
 * @param keepsQuorum true if the other nodes keep quorum; null if the votes can't be read
 * @param single true if it is the cluster's only node
 * @param held packages that are held back
 * @param pendingNetwork true if a restart would activate pending network changes
 */
public record HostPreflight(
    String node,
    Instant at,
    Reading<Duration> uptime,
    Reading<List<String>> services,
    List<String> guests,
    List<String> failover,
    String quorum,
    @Nullable Boolean keepsQuorum,
    boolean single,
    Reading<List<String>> held,
    Reading<Boolean> pendingNetwork) {
  public HostPreflight {
    guests = List.copyOf(guests);
    failover = List.copyOf(failover);
  }

  /**
   * True if uptime and services are known. Only then can a permission in the manifest replace a
   * user's approval.
   */
  public boolean complete() {
    return uptime instanceof Reading.Known && services instanceof Reading.Known;
  }

  /** Formats the facts for display, one per line. */
  public List<String> lines() {
    return notes().stream().map(MarkedNote::text).toList();
  }

  /** Returns the facts as notes to attach to a change. */
  public List<MarkedNote> notes() {
    String running = "services: " + describe(services, HostPreflight::list);
    return List.of(
        MarkedNote.of(
            (uptime instanceof Reading.Known ? "up for " : "uptime: ")
                + describe(uptime, SpelledTime::brief),
            Mark.MOMENTARY),
        isNone(services)
            ? MarkedNote.of(running, Mark.MOMENTARY, Mark.EMPTY)
            : MarkedNote.of(running, Mark.MOMENTARY),
        MarkedNote.of(
            "guests that run: " + list(guests), guests.isEmpty() ? Mark.EMPTY : Mark.GUEST_LIST),
        note("HA restarts on another node: " + list(failover), failover.isEmpty()),
        note("quorum: " + quorum, single),
        note("held packages: " + describe(held, HostPreflight::list), isNone(held)),
        note(
            "pending network changes: "
                + describe(pendingNetwork, pending -> pending ? "yes" : "none"),
            pendingNetwork instanceof Reading.Known<Boolean>(Boolean pending) && !pending));
  }

  /** Returns the facts that an approval depends on. Uptime and services change by themselves. */
  public List<String> facts() {
    return List.of(
        "guests " + guests,
        "failover " + failover,
        "quorum " + (quorumRisk() == null),
        "held " + known(held),
        "network " + known(pendingNetwork));
  }

  /** Says what becomes of the quorum without this node; null if it is kept. */
  public @Nullable String quorumRisk() {
    if (keepsQuorum == null) {
      return "the cluster may lose quorum";
    }
    return keepsQuorum ? null : "the cluster would lose quorum";
  }

  private static String known(Reading<?> reading) {
    return reading instanceof Reading.Known<?> known ? String.valueOf(known.value()) : "?";
  }

  private static MarkedNote note(String text, boolean empty) {
    return empty ? MarkedNote.of(text, Mark.EMPTY) : MarkedNote.of(text);
  }

  private static boolean isNone(Reading<List<String>> reading) {
    return reading instanceof Reading.Known<List<String>>(var items) && items.isEmpty();
  }

  private static String list(List<String> items) {
    return items.isEmpty() ? "none" : String.join(", ", items);
  }

  private static <T> String describe(
      Reading<T> reading, java.util.function.Function<T, String> words) {
    return switch (reading) {
      case Reading.Known<T>(T value) -> words.apply(value);
      case Reading.Unreadable<T>(String reason, _) -> "not known: " + reason;
    };
  }
}
