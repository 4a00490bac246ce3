package pivm.engine.report;

import java.util.List;
import pivm.engine.model.firewall.Addresses;
import pivm.engine.model.firewall.Services;
import pivm.engine.model.reach.ConnectionChange;
import pivm.engine.model.reach.Party;
import pivm.engine.model.reach.ReachAnswer;
import pivm.proxmox.json.Json;

/**
 * The answer to the question who reaches whom, for programs. Unlike the text, it shortens no list
 * of hosts or ports.
 */
public final class ReachJson {
  private ReachJson() {}

  public static Json.Obj of(ReachAnswer answer) {
    return Json.object()
        .put("answer", answer.word())
        .put("connections", Json.array(answer.lines(), ReachJson::line))
        .put("notes", Json.texts(answer.notes()))
        .build();
  }

  private static Json line(ReachAnswer.Line line) {
    ReachAnswer.Outcome outcome = line.outcome();
    return Json.object()
        .put("answer", outcome.reach().word())
        .put("services", Services.text(outcome.services(), Integer.MAX_VALUE))
        .put("family", outcome.family().isEmpty() ? null : outcome.family())
        .put("from", end(line.from(), outcome.leaving()))
        .put("to", end(line.to(), outcome.entering()))
        .build();
  }

  private static Json end(ReachAnswer.End end, ReachAnswer.Decision decision) {
    ConnectionChange.End members = end.members();
    return Json.object()
        .put("name", end.words())
        .put("guests", Json.array(members.vmids(), Json::of))
        .put("nodes", Json.texts(members.nodes()))
        .put(
            "addresses",
            Json.texts(
                members.hasInternet()
                    ? List.of(Party.INTERNET)
                    : Addresses.texts(members.outside())))
        .put("card", members.card().isEmpty() ? null : members.card())
        .put("answer", decision.reach().word())
        .put("rules", Json.texts(decision.reasons()))
        .build();
  }
}
