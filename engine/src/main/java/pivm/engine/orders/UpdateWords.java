package pivm.engine.orders;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import pivm.engine.answers.LastUpdates;
import pivm.engine.model.operation.HostOperation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.Step;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.result.ApplyOutcome;
import pivm.engine.report.NameList;
import pivm.proxmox.json.Json;

/**
 * Summarizes an update using only counts. Package names and reasons come from guests, so they are
 * left out.
 */
final class UpdateWords {
  private static final int MOST_NAMED = 12;

  /**
   * Returns the changed packages and the pending restarts; empty if nothing was upgraded.
   *
   * @param since when the run began
   */
  static List<String> of(ApplyOutcome outcome, ClusterSession manager, Instant since) {
    var planned = new TreeSet<String>();
    for (Step step : outcome.plan().steps()) {
      if (step.operation() instanceof PatchOperation) {
        planned.add(String.valueOf(step.vmid()));
      } else if (step.operation() instanceof HostOperation.Upgrade) {
        planned.add(step.node());
      }
    }
    if (planned.isEmpty()) {
      return List.of();
    }
    LastUpdates last = LastUpdates.read(manager.context().store(), since, manager.time().now());
    List<Json.Obj> guests = new ArrayList<>(last.of(LastUpdates.Part.CONTAINERS).objects());
    guests.addAll(last.of(LastUpdates.Part.VMS).objects());
    List<Json.Obj> nodes = new ArrayList<>(last.of(LastUpdates.Part.HOSTS).objects());
    guests.removeIf(one -> !planned.contains(vmid(one)));
    nodes.removeIf(one -> !planned.contains(one.text("node", "")));
    List<String> changed = new ArrayList<>();
    if (!guests.isEmpty()) {
      changed.add(packages(guests) + " in " + CountedNouns.of(guests.size(), "guest"));
    }
    if (!nodes.isEmpty()) {
      changed.add(packages(nodes) + " on " + CountedNouns.of(nodes.size(), "node"));
    }
    if (changed.isEmpty()) {
      return List.of();
    }
    List<String> pending = new ArrayList<>();
    guests.stream()
        .filter(one -> one.get("result").asObject().text("reboot") != null)
        .forEach(one -> pending.add(vmid(one)));
    nodes.stream()
        .filter(one -> one.text("reboot") != null)
        .forEach(one -> pending.add(one.text("node", "")));
    long commands =
        guests.stream()
            .filter(one -> one.flag("good") && one.get("result").asObject().has("command"))
            .count();
    return List.of(
        "Packages changed: "
            + String.join(", ", changed)
            + "."
            + (commands == 0
                ? ""
                : " Update commands ran in " + CountedNouns.of(commands, "guest") + "."),
        pending.isEmpty()
            ? "None of them reports a pending restart."
            : "These still need a restart: " + NameList.some(pending, MOST_NAMED) + ".");
  }

  private static String vmid(Json.Obj result) {
    return String.valueOf(result.integer("vmid", 0));
  }

  private static int packages(List<Json.Obj> results) {
    return results.stream()
        .mapToInt(one -> one.get("result").asObject().list("packages").size())
        .sum();
  }

  private UpdateWords() {}
}
