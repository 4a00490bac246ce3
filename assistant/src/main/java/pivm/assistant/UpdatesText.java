package pivm.assistant;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import pivm.engine.answers.UpdateQueries;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.report.NameList;
import pivm.engine.report.UpdateStatus.LastUpdate;
import pivm.engine.report.UpdateStatus.NodeUpdates;
import pivm.engine.report.UpdateStatus.WaitingUpdates;

/** Words the waiting and the last updates for the tools. */
record UpdatesText(ToolContext context) {

  private static final int MOST_PACKAGES = 40;

  /**
   * @param named true to list the packages
   */
  String node(String name, boolean named) throws InterruptedException {
    NodeUpdates node =
        context
            .manager()
            .ask(new UpdateQueries.Status(context.seen(), List.of(name)))
            .nodes()
            .getFirst();
    Instant at = node.at();
    return (node.known()
            ? CountedNouns.of(node.packages().size(), "package") + " waiting at its last check"
            : "pending packages unknown")
        + (node.kernel() ? ", with a new kernel" : node.packages().isEmpty() ? "" : ", no kernel")
        + (named && !node.packages().isEmpty()
            ? " ("
                + NameList.some(
                    node.packages().stream().map(UntrustedText::value).toList(), MOST_PACKAGES)
                + ")"
            : "")
        + (at == null
            ? ""
            : "; last update "
                + context.dates().moment(at)
                + ": "
                + UntrustedText.sentence(node.last(), context.seen()));
  }

  /** Lists the containers and VMs, with one line for those that have the same result. */
  List<String> guests(IntPredicate which) throws InterruptedException {

    Map<String, List<String>> alike = new LinkedHashMap<>();
    for (WaitingUpdates one :
        context
            .manager()
            .ask(new UpdateQueries.Waiting(context.seen(), guest -> which.test(guest.vmid())))) {
      add(
          alike,
          one.unknown().isEmpty() ? one.words() : "Waiting updates " + one.words(),
          one.vmid(),
          one.name());
    }
    List<LastUpdate> last =
        context.manager().ask(new UpdateQueries.Status(context.seen(), List.of())).guests().stream()
            .filter(one -> which.test(one.vmid()))
            .toList();
    for (LastUpdate one : last) {
      // A failure's reason may quote the guest, so it is left to read_untrusted.
      String result =
          one.good() ? one.what() : "failed or needs attention (list_changes names the run)";
      add(
          alike,
          "Last update " + context.dates().moment(one.at()) + ", " + result,
          one.vmid(),
          one.name());
    }
    List<String> lines = new ArrayList<>();
    alike.forEach((words, guests) ->
        lines.add(
            UntrustedText.sentence(words, context.seen()) + ": " + String.join(", ", guests)));
    if (last.isEmpty()) {
      lines.add("PIVM hasn't updated any yet.");
    }
    lines.add(
        "Only running guests are counted, by their own package lists, which may be out of date.");
    return lines;
  }

  private static void add(Map<String, List<String>> alike, String words, int vmid, String name) {
    alike.computeIfAbsent(words, _ -> new ArrayList<>()).add(vmid + " " + UntrustedText.name(name));
  }
}
