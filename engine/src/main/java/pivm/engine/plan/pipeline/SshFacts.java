package pivm.engine.plan.pipeline;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import pivm.engine.connect.SshNodes;
import pivm.engine.model.operation.PowerOperation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.Rail;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.Verdict;
import pivm.proxmox.command.NodeShell;

/** Blocks the steps for which a login over ssh fails. */
final class SshFacts {

  private SshFacts() {}

  static ReviewRequest completed(ReviewRequest request, NodeShell shell) {
    if (!(shell instanceof SshNodes ssh)
        || request.plan().steps().isEmpty()
        || isOfPowerCut(request.plan())) {
      return request;
    }

    List<Verdict> verdicts = new ArrayList<>(request.background().refusedValues());
    try {
      try {
        var _ = ssh.anyNode();
      } catch (NodeShell.WrongMachine refused) {
        request.plan().steps().forEach(step -> verdicts.add(blocked(step, refused)));
        return request.withRefusedValues(verdicts);
      } catch (IOException away) {
        // Only the steps that need a shell are blocked.
      }
      for (String node : request.access().shells()) {
        verdicts.addAll(unreachable(node, ssh, request.plan()));
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
    return request.withRefusedValues(verdicts);
  }

  private static List<Verdict> unreachable(String node, SshNodes ssh, Plan plan)
      throws InterruptedException {
    try {
      var _ = ssh.route(node);
      return List.of();
    } catch (IOException failed) {
      return plan.steps().stream()
          .filter(step ->
              failed instanceof NodeShell.Refused
                  || (step.node().equals(node)
                      && step.operation() instanceof Work work
                      && work.needsShell()))
          .map(step -> blocked(step, failed))
          .toList();
    }
  }

  private static Verdict blocked(Step step, IOException cause) {
    return Rail.RIGHTS.blocks(step, String.valueOf(cause.getMessage()));
  }

  /** Nothing may hold up a shutdown on battery. */
  static boolean isOfPowerCut(Plan plan) {
    return plan.hasStep(step -> step.operation() instanceof PowerOperation);
  }
}
