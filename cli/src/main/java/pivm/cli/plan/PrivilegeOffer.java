package pivm.cli.plan;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.PersonalLogin;
import pivm.cli.terminal.Prompt;
import pivm.engine.install.AccessLimitPart;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.connection.ConfiguredEndpoints;
import pivm.engine.manager.connection.NodeAccess;
import pivm.engine.manager.pipeline.PlanningResult;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.ReattachOperation;
import pivm.engine.model.operation.ReplicationRun;
import pivm.engine.model.plan.Step;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.rails.Actor;
import pivm.engine.rails.PivmRole;
import pivm.engine.rails.Rail;
import pivm.engine.rails.VerdictDetail;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.engine.workspace.SavedLogin;
import pivm.proxmox.Proxmox;

/** Offers root to add the optional privileges that a plan lacks to PIVM's own role. */
record PrivilegeOffer(CommandCall call, ClusterManager manager) {
  /** Returns true if they were added. */
  boolean make(ReviewedPlan reviewed) {
    List<String> missing =
        reviewed.verdicts().stream()
            .filter(one -> one.isBlocked() && one.rail() == Rail.RIGHTS)
            .flatMap(one ->
                one.detail() instanceof VerdictDetail.Missing(var privileges)
                    ? privileges.stream()
                    : Stream.empty())
            .distinct()
            .sorted()
            .toList();

    boolean suffices =
        reviewed.verdicts().stream()
            .noneMatch(one ->
                one.isBlocked()
                    && !(one.rail() == Rail.RIGHTS
                        && one.detail() instanceof VerdictDetail.Missing));
    if (!missing.isEmpty()
        && reviewed.actor() instanceof Actor.Human
        && SavedLogin.supplies(manager.workspace().settings(), SettingKeys.TOKEN)
        && SavedLogin.personalSecret(manager.workspace()) == null) {
      call.printReason(
          "This login only has the role "
              + PivmRole.NAME
              + ". To work with your own privileges from now on: pivm login");
    }
    return suffices && offer(missing, "", reviewed);
  }

  /**
   * Offers the privilege without which a plan can run, but ends the replication of a guest that it
   * replaces.
   *
   * @return true if it was added
   */
  boolean keepReplication(PlanningResult planned) {
    return !planned.reviewed().blocked()
        && planned.plan().steps().stream().anyMatch(step -> endsReplication(step, planned))
        && offer(
            List.of(ReplicationRun.PRIVILEGE),
            "PIVM lacks a privilege to keep the replication working. ",
            planned.reviewed());
  }

  private static boolean endsReplication(Step step, PlanningResult planned) {
    Inventory seen = planned.inventory();
    int vmid = step.vmid();
    if (seen.cluster().replicationOf(vmid).isEmpty()
        || seen.rights().has("/vms/" + vmid, ReplicationRun.PRIVILEGE)) {
      return false;
    }
    return step.operation() instanceof ReattachOperation.RenewReplica renewal
        ? renewal.means() == ReattachOperation.RenewReplica.Means.BY_HAND
        : step.operation() instanceof Operation.Destroy
            && planned.plan().steps().stream()
                .anyMatch(one -> one.vmid() == vmid && one.operation().makesGuest());
  }

  private boolean offer(List<String> missing, String reason, ReviewedPlan reviewed) {
    var prompt = new Prompt(call);
    if (missing.isEmpty()
        || !PivmRole.OPTIONAL.keySet().containsAll(missing)
        || reviewed.isReadOnly()
        || !String.valueOf(manager.connection().user()).startsWith(PivmRole.USER + "!")
        || !(reviewed.actor() instanceof Actor.Human)
        || call.parsed().has("--yes")
        || !prompt.yes(
            reason
                + "As root, add "
                + String.join(" and ", missing)
                + " to the role "
                + PivmRole.NAME
                + "? It applies to the whole cluster, and to everybody with that role, such as timers and commits.")) {
      return false;
    }
    NodeAccess node = manager.connection().node();
    try (Proxmox root =
        node == null
            ? new PersonalLogin(call, prompt)
                .connect(ConfiguredEndpoints.named(manager.workspace()).getFirst())
            : node.connection().proxmox()) {
      AccessLimitPart.extend(root, PivmRole.NAME, missing, PivmRole.USER);
      return true;
    } catch (IOException refused) {
      call.printReason("Nothing was added: " + refused.getMessage() + ".");
      return false;
    }
  }
}
