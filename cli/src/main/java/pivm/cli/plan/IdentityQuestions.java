package pivm.cli.plan;

import java.util.Locale;
import java.util.Objects;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.Prompt;
import pivm.engine.model.identity.Fate;
import pivm.engine.model.identity.GuestMatch;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.orders.Manager;
import pivm.engine.orders.records.IdentifyGuest;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Actor;
import pivm.engine.report.PrintableText;

/** Asks the person at the terminal about the guests that may have been replaced. */
record IdentityQuestions(CommandCall call, Manager manager) {
  /** Returns true if an answer was stored, so that the plan is out of date. */
  boolean ask(PlanningResult planned) {
    if (!(manager.caller().actor() instanceof Actor.Human) || call.parsed().has("--yes")) {
      return false;
    }
    boolean answered = false;
    for (GuestMatch match : planned.plan().guests().with(Fate.IN_DOUBT)) {
      ObservedGuest guest = planned.inventory().guest(match.vmid());
      if (guest == null || !match.isQuestion()) {
        continue;
      }
      String question =
          "%s may have been replaced: %s. Is it the guest that its entry was written for? [y/n, or Enter to decide later]"
              .formatted(guest.subject(), match.reason());
      String typed =
          Objects.toString(new Prompt(call).answer(PrintableText.line(question) + " "), "")
              .strip()
              .toLowerCase(Locale.ROOT);
      if (typed.matches("y|yes|n|no")) {
        manager.carryOut(new IdentifyGuest(match, guest, typed.startsWith("y")));
        answered = true;
      }
    }
    return answered;
  }
}
