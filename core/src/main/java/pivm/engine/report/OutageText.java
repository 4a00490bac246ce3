package pivm.engine.report;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.outage.GuestOutcome;
import pivm.engine.model.outage.GuestOutcome.Result;
import pivm.engine.model.outage.Outage;
import pivm.engine.model.outage.OutageForecast;
import pivm.engine.model.plan.CountedNouns;

/** Describes predicted outages. */
public record OutageText(DateText dates) {
  /**
   * Guests with the same outcome.
   *
   * @param outcome {@code starts on pve-2}, {@code stays down}
   * @param reason empty if there is nothing to add
   */
  public record SameOutcome(
      Result kind, String outcome, String reason, List<ObservedGuest> guests) {}

  /** {@code If pve-2 fails}, {@code After a power cut}. */
  public static String event(Outage outage) {
    return outage.node() == null ? "After a power cut" : "If " + outage.node() + " fails";
  }

  /** {@code 3 guests stay down, 2 start on other nodes}. */
  public static String result(Outage outage) {
    List<String> parts = new ArrayList<>();
    for (Result kind : Result.values()) {
      int count = outage.with(kind).size();
      if (count > 0) {
        String subject = parts.isEmpty() ? CountedNouns.of(count, "guest") : String.valueOf(count);
        parts.add(subject + " " + verb(kind, count == 1, outage.node() == null));
      }
    }
    if (parts.isEmpty()) {
      parts.add(outage.partial() ? "no guest is known to be affected" : "no guest is affected");
    }
    if (!Boolean.TRUE.equals(outage.quorate())) {
      parts.addFirst(outage.quorate() == null ? "quorum is unknown" : "no quorum");
    }
    return String.join(", ", parts);
  }

  private static String verb(Result kind, boolean one, boolean powerCut) {
    return switch (kind) {
      case STAYS_DOWN -> one ? "stays down" : "stay down";
      case NO_ROOM -> one ? "doesn't fit" : "don't fit";
      case UNKNOWN -> one ? "is uncertain" : "are uncertain";
      case STARTS -> (one ? "starts" : "start") + (powerCut ? "" : " elsewhere");
    };
  }

  /**
   * Describes the worst outage. The worst outage is the one that leaves the most guests down even
   * though they are configured to start again. Returns null if there is no such outage.
   */
  public static @Nullable String risk(OutageForecast forecast) {
    return forecast.all().stream()
        .filter(outage -> !outage.letDown().isEmpty())
        .max(Comparator.comparingInt(outage -> outage.letDown().size()))
        .map(outage ->
            event(outage)
                + ", "
                + CountedNouns.of(outage.letDown().size(), "guest")
                + " would not come back as configured.")
        .orElse(null);
  }

  public static String headline(Outage outage) {
    return event(outage) + ": " + result(outage) + ".";
  }

  /** Returns sentences about quorum and about the accuracy of the prediction. */
  public static List<String> remarks(Outage outage) {
    List<String> lines = new ArrayList<>();
    if (!outage.votes().isEmpty()) {
      lines.add("Quorum: " + outage.votes() + ".");
    }
    if (!outage.fenced().isEmpty()) {
      lines.add("HA then resets " + String.join(", ", outage.fenced()) + " as well.");
    }
    if (outage.node() != null
        && outage.with(Result.STARTS).stream().anyMatch(one -> one.dataFrom() == null)) {
      lines.add(
          "Not checked: whether shared storages, such as Ceph, keep working without "
              + outage.node()
              + ".");
    }
    if (outage.estimated()) {
      lines.add(
          "The target nodes are only a prediction: HA may choose other nodes that its rules allow.");
    }
    return lines;
  }

  /** Groups the guests by their outcome, worst first. */
  public List<SameOutcome> groups(Outage outage) {
    Map<List<String>, SameOutcome> groups = new LinkedHashMap<>();
    for (GuestOutcome one : outage.guests()) {
      String outcome = outcome(one, outage);
      String reason = reason(one);
      groups
          .computeIfAbsent(
              List.of(outcome, reason),
              _ -> new SameOutcome(one.fate(), outcome, reason, new ArrayList<>()))
          .guests()
          .add(one.guest());
    }
    return List.copyOf(groups.values());
  }

  /** Returns a row for each guest. */
  public TextTable table(Outage outage) {
    TextTable.Builder table = TextTable.of("VMID", "Guest", "Outcome", "Why").right("VMID");
    for (GuestOutcome one : outage.guests()) {
      ObservedGuest guest = one.guest();
      table.row(String.valueOf(guest.vmid()), guest.name(), outcome(one, outage), reason(one));
    }
    return table.build();
  }

  private static String outcome(GuestOutcome one, Outage outage) {
    boolean moves = outage.node() != null || !one.guest().node().equals(one.node());
    return switch (one.fate()) {
      case STAYS_DOWN -> "stays down";
      case NO_ROOM -> "doesn't fit";
      case UNKNOWN -> "uncertain";
      case STARTS -> moves ? "starts on " + one.node() : "starts";
    };
  }

  private String reason(GuestOutcome one) {
    Instant from = one.dataFrom();
    if (from == null) {
      return one.reason();
    }
    String loss = "loses data written since its last replication on " + dates.moment(from);
    return one.reason().isEmpty() ? loss : one.reason() + "; " + loss;
  }
}
