package pivm.assistant;

import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.regex.Pattern;
import pivm.engine.answers.cluster.NodeQuery;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.report.DateText;

/**
 * Names the time zones in an answer. PIVM shows times in its machine's zone, but passes on
 * Proxmox's schedules and logs, which are in the node's.
 */
record TimeZoneNote(ToolContext context) {
  /** A time of day, but no part of an address or of a timestamp that has its zone. */
  private static final Pattern TIME =
      Pattern.compile("(?<![\\w:.])\\d\\d?:\\d\\d(:\\d\\d)?(?![\\w:])");

  /** Leaves the answer as it is if it has no times, or if no node is known to have another zone. */
  ToolAnswer addedTo(ToolAnswer answer) throws InterruptedException {
    Inventory seen = context.seenSoFar();
    if (seen == null || !TIME.matcher(answer.text()).find()) {
      return answer;
    }
    DateText dates = context.dates();
    Instant now = dates.now();
    List<String> others =
        context.manager().ask(new NodeQuery.Zones(seen)).stream()
            .filter(
                zone -> !now.atZone(zone).getOffset().equals(now.atZone(dates.zone()).getOffset()))
            .map(ZoneId::getId)
            .toList();
    return others.isEmpty()
        ? answer
        : new ToolAnswer(
            answer.text()
                + "\nTimes are in "
                + dates.zone().getId()
                + ", but Proxmox's job schedules and task logs use the node's zone: "
                + String.join(", ", others)
                + ".",
            answer.error(),
            answer.data());
  }
}
