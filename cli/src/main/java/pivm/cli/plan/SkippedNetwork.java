package pivm.cli.plan;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.Prompt;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.orders.Manager;
import pivm.engine.rails.Actor;

/**
 * {@code pivm plan} compares the nodes' networks, but {@code pivm apply} only changes them if they
 * are named, or if a person is there to confirm the change.
 */
final class SkippedNetwork {
  private static final String UNCLEAR =
      "Left out: the nodes' networks, which are blocked or can't be compared.\nNext: pivm network plan";

  private SkippedNetwork() {}

  /**
   * True if an apply that names nothing includes the networks. A script may run in a terminal too,
   * but has {@code --yes}. An error in their manifest doesn't stop the rest.
   */
  static boolean takesPart(CommandCall call, Manager manager) {
    try {
      return new Prompt(call).present()
          && !call.parsed().has("--yes")
          && manager.caller().actor() instanceof Actor.Human
          && !manager.declared().of(ResourceKinds.NETWORK).isEmpty();
    } catch (PivmException invalid) {
      return false;
    }
  }

  /** Returns what an apply of everything else leaves undone, and how to do it; empty if nothing. */
  static String of(CommandCall call, Manager manager) throws InterruptedException {
    boolean alone = call.parsed().given("--manifest") == null;
    Plan plan;
    try {
      if (manager.declared().of(ResourceKinds.NETWORK).isEmpty()) {
        return "";
      }
      // For the network alone, --manifest would name the network's manifest.
      plan =
          manager
              .plan(
                  KeepFlow.chosen(
                      call,
                      SelectedResources.of(
                          call, alone ? List.of(ResourceKinds.NETWORK) : ResourceKinds.planned())))
              .planned()
              .plan();
    } catch (PivmException invalid) {
      return UNCLEAR;
    }
    String nodes =
        plan.steps().stream()
            .filter(SkippedNetwork::includes)
            .map(Step::node)
            .distinct()
            .collect(Collectors.joining(", "));
    if (!nodes.isEmpty()) {
      return "Left out: the network of "
          + nodes
          + " differs, and is only changed on request.\nNext: "
          + call.parsed().lineOf(KeepFlow.withChoice(call, "network apply"), List.of());
    }
    return Stream.concat(
                plan.obstacles().stream().map(Obstacle::about),
                plan.coverage().unseen().stream().map(UnreadPart::about))
            .anyMatch(one -> alone || one.address().kind().equals(ResourceKinds.NETWORK.word()))
        ? UNCLEAR
        : "";
  }

  static boolean includes(Step step) {
    return step.operation() instanceof Work work && work.kind().equals(NetworkOperation.KIND);
  }
}
