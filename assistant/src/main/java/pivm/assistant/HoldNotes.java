package pivm.assistant;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.rails.Hold;
import pivm.engine.report.NameList;
import pivm.gitops.status.ComparedGuests;

/** Words the holds for the tools. */
final class HoldNotes {
  private static final int MOST_NAMED = 10;

  private HoldNotes() {}

  /** Lists the holds that still apply, with one line for those that have the same reason. */
  static List<String> of(ComparedGuests compared, IntPredicate which) {
    Map<String, List<String>> alike = new LinkedHashMap<>();
    for (Hold hold : compared.planned().request().activeHolds()) {
      ObservedGuest guest = compared.seen().guest(hold.vmid());
      if (guest != null && which.test(hold.vmid())) {
        Instant until = hold.until();
        String why =
            hold.reason() + (until == null ? "" : ", until " + compared.dates().moment(until));
        alike.computeIfAbsent(why, _ -> new ArrayList<>()).add(GuestListTool.named(guest));
      }
    }
    List<String> lines = new ArrayList<>();
    alike.forEach((why, guests) ->
        lines.add(
            "On hold ("
                + UntrustedText.change(why, compared.seen())
                + "): "
                + NameList.some(guests, MOST_NAMED)
                + ". A person ends it: pivm guest release."));
    return lines;
  }
}
