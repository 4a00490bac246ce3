package pivm.engine.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.regex.Pattern;
import pivm.engine.model.firewall.Services;
import pivm.engine.model.reach.Reach;
import pivm.engine.model.reach.ReachAnswer;

/** Words the answer to the question who reaches whom. */
public final class ReachText {
  public static final String NOT_CHECKED =
      "Not checked: bridges, routers, and firewalls inside guests.";

  private ReachText() {}

  public static List<String> lines(ReachAnswer answer) {
    List<String> text = new ArrayList<>();
    if (answer.question().to() == null) {
      overview(answer, true, text);
      overview(answer, false, text);
    } else {
      text.add(PrintableText.capitalized(answer.word()) + ".");
      boolean plain = answer.lines().size() == 1 && answer.question().services() != null;
      for (ReachAnswer.Line line : answer.lines()) {
        if (!plain) {
          text.add(
              line.from().words()
                  + " → "
                  + line.to().words()
                  + ", "
                  + services(line)
                  + ": "
                  + line.outcome().reach().word());
        }
        text.addAll(aligned(decisions(line)));
      }
    }
    text.addAll(answer.notes());
    text.add(NOT_CHECKED);
    return text.stream().map(PrintableText::text).toList();
  }

  /** {@code tcp 22}, {@code tcp 22 (IPv6)}. */
  public static String services(ReachAnswer.Line line) {
    String family = line.outcome().family();
    return Services.text(line.outcome().services()) + (family.isEmpty() ? "" : " (" + family + ")");
  }

  /** Returns pairs of an end and a rule. The end is empty where it repeats. */
  public static List<List<String>> decisions(ReachAnswer.Line line) {
    List<List<String>> rows = new ArrayList<>();
    decision("leave", line.from(), line.outcome().leaving(), rows);
    decision("enter", line.to(), line.outcome().entering(), rows);
    return rows;
  }

  private static void decision(
      String verb, ReachAnswer.End end, ReachAnswer.Decision decision, List<List<String>> rows) {
    String label =
        switch (decision.reach()) {
              case OPEN -> verb + "s ";
              case UNKNOWN -> "may " + verb + " ";
              case CLOSED -> "can't " + verb + " ";
            }
            + end.words();
    for (String reason : decision.reasons()) {
      rows.add(List.of(label, reason));
      label = "";
    }
  }

  private static void overview(ReachAnswer answer, boolean inbound, List<String> text) {
    String party = answer.question().from();
    List<List<String>> peers = peers(answer, party, inbound);
    text.add(heading(party, inbound) + (peers.isEmpty() ? " nothing." : ":"));
    text.addAll(aligned(peers));
  }

  public static String heading(String party, boolean inbound) {
    return party + (inbound ? " is reached by" : " reaches");
  }

  /**
   * Returns rows of peers, services and rules. The rules are the receiver's, unless it is outside
   * the cluster or the sender's are in doubt.
   */
  public static List<List<String>> peers(ReachAnswer answer, String party, boolean inbound) {
    var peers = new LinkedHashMap<List<String>, List<String>>();
    for (ReachAnswer.Line line : answer.lines()) {
      if (line.inbound() == inbound) {
        ReachAnswer.Outcome outcome = line.outcome();
        ReachAnswer.Decision deciding =
            outcome.leaving().reach() == Reach.UNKNOWN || outcome.entering().reasons().isEmpty()
                ? outcome.leaving()
                : outcome.entering();
        String own = (inbound ? line.to() : line.from()).words();
        peers
            .computeIfAbsent(
                List.of(
                    services(line)
                        + (own.equalsIgnoreCase(party) ? "" : (inbound ? " at " : " from ") + own),
                    (outcome.reach() == Reach.UNKNOWN ? "unknown: " : "")
                        + String.join("; ", deciding.reasons())),
                _ -> new ArrayList<>())
            .add((inbound ? line.from() : line.to()).words());
      }
    }
    return peers.entrySet().stream()
        .map(
            one -> List.of(joined(one.getValue()), one.getKey().getFirst(), one.getKey().getLast()))
        .toList();
  }

  /** One group of peers may be just the guests that another leaves out. */
  private static String joined(List<String> groups) {
    List<String> rest = new ArrayList<>(groups);
    for (String group : groups) {
      String exception = " but " + group;
      if (rest.stream().anyMatch(one -> one.endsWith(exception))) {
        rest.remove(group);
        rest.replaceAll(one -> one.replaceFirst(Pattern.quote(exception) + "$", ""));
      }
    }
    return String.join(rest.stream().anyMatch(one -> one.contains(" but ")) ? "; " : ", ", rest);
  }

  private static List<String> aligned(List<List<String>> rows) {
    List<StringBuilder> lines = rows.stream().map(_ -> new StringBuilder()).toList();
    for (int column = 0; !rows.isEmpty() && column < rows.getFirst().size(); column++) {
      int start = 2 + lines.stream().mapToInt(StringBuilder::length).max().orElse(0);
      for (int i = 0; i < rows.size(); i++) {
        lines.get(i).repeat(" ", start - lines.get(i).length()).append(rows.get(i).get(column));
      }
    }
    return lines.stream().map(StringBuilder::toString).toList();
  }
}
