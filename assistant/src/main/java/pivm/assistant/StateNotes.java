package pivm.assistant;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntPredicate;
import pivm.engine.answers.records.HoldsQuery;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.rails.Hold;
import pivm.engine.report.NameList;
import pivm.gitops.agent.AgentState;
import pivm.gitops.agent.Following;

/** Words the holds and the state of the git agent for the tools. */
record StateNotes(ToolContext context) {
  private static final int MOST_NAMED = 10;

  List<String> all() throws InterruptedException {
    List<String> lines = new ArrayList<>(holds(_ -> true));
    if (context.manager().ask(Following.SOURCE).isPresent()) {
      // The sentence of the status would contain the title of a commit.
      String status =
          context
              .manager()
              .ask(AgentState.stored())
              .status()
              .state()
              .name()
              .toLowerCase(Locale.ROOT)
              .replace('_', ' ');
      lines.add(
          context.followsGit()
              ? "Follows git; the newest commit: " + status + "."
              : "Follows git, but a person has suspended that.");
    }
    return lines;
  }

  /** Lists the holds that still apply, with one line for those that have the same reason. */
  List<String> holds(IntPredicate which) throws InterruptedException {
    Map<String, List<String>> alike = new LinkedHashMap<>();
    for (Hold hold : context.manager().ask(new HoldsQuery()).values()) {
      DesiredGuest entry = context.manager().declared().guests().guest(hold.vmid());
      ObservedGuest guest = context.seen().guest(hold.vmid());
      if (entry != null
          && guest != null
          && which.test(hold.vmid())
          && hold.isActive(entry, context.manager().time().now())) {
        Instant until = hold.until();
        String why =
            hold.reason() + (until == null ? "" : ", until " + context.dates().moment(until));
        alike.computeIfAbsent(why, _ -> new ArrayList<>()).add(GuestListTool.named(guest));
      }
    }
    List<String> lines = new ArrayList<>();
    alike.forEach((why, guests) ->
        lines.add(
            "On hold ("
                + UntrustedText.change(why, context.seen())
                + "): "
                + NameList.some(guests, MOST_NAMED)
                + ". A person ends it: pivm guest release."));
    return lines;
  }
}
