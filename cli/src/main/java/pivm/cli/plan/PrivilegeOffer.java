package pivm.cli.plan;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.PersonalLogin;
import pivm.cli.terminal.Prompt;
import pivm.engine.connect.ConfiguredEndpoints;
import pivm.engine.connect.OwnLogin;
import pivm.engine.manifests.SavedLogin;
import pivm.engine.model.access.AccessState;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.ReattachOperation;
import pivm.engine.model.operation.ReplicationRun;
import pivm.engine.model.plan.Step;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.orders.Manager;
import pivm.engine.orders.RoleExtension;
import pivm.engine.orders.apply.LoginNeed;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Actor;
import pivm.engine.rails.PivmRole;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.VerdictDetail;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.engine.report.NameList;
import pivm.engine.text.SpelledNumbers;

/**
 * Offers root to add the optional privileges that a plan lacks to PIVM's own role. One apply asks
 * about each privilege, and for root's password, at most once.
 */
final class PrivilegeOffer {
  private final CommandCall call;
  private final Manager manager;
  private final Set<String> asked = new HashSet<>();
  private boolean hinted;
  private @Nullable OwnLogin root;

  PrivilegeOffer(CommandCall call, Manager manager) {
    this.call = call;
    this.manager = manager;
  }

  /**
   * Makes the offer before a plan is shown, also if other changes could run without it.
   *
   * @return true if they were added, so that the plan is out of date
   */
  boolean atStart(PlanningResult planned) {
    ReviewedPlan reviewed = planned.reviewed();
    if (reviewed.stopped() || !reviewed.notPermitted()) {
      return false;
    }
    Map<String, Step> steps = new HashMap<>();
    planned.plan().steps().forEach(step -> steps.put(step.id(), step));
    // No privilege helps a change that is also blocked for another reason.
    Set<String> hopeless =
        reviewed.verdicts().stream()
            .filter(one -> one.stopsRun() && lacking(one).findAny().isEmpty())
            .flatMap(one -> Stream.ofNullable(steps.get(one.step())))
            .map(Step::unit)
            .collect(Collectors.toSet());
    var missing = new TreeSet<String>();
    var changes = new LinkedHashSet<String>();
    for (Verdict verdict : reviewed.verdicts()) {
      Step step = steps.get(verdict.step());
      List<String> optional = lacking(verdict).filter(PivmRole.OPTIONAL::containsKey).toList();
      if (step != null && !hopeless.contains(step.unit()) && !optional.isEmpty()) {
        missing.addAll(optional);
        changes.add(planned.request().subject(step));
      }
    }
    if (!mayOffer(List.copyOf(missing), reviewed)) {
      return false;
    }
    hint(reviewed);
    return offer(
        List.copyOf(missing),
        "PIVM's token may not change " + NameList.inSentence(List.copyOf(changes)) + ". ",
        reviewed);
  }

  /**
   * Makes the offer for a plan that didn't run.
   *
   * @return true if privileges were added
   */
  boolean make(ReviewedPlan reviewed) {
    List<String> missing = missing(reviewed);
    if (!missing.isEmpty()) {
      hint(reviewed);
    }
    return reviewed.verdicts().stream()
            .noneMatch(one -> one.isBlocked() && lacking(one).findAny().isEmpty())
        && offer(missing, "", reviewed);
  }

  /** Returns the login for a plan's personal steps. Root doesn't type the password again. */
  @Nullable OwnLogin login(LoginNeed need) {
    return root != null && root.account().equals(AccessState.ROOT) && need.connected() == null
        ? root
        : PersonalLogin.find(call, need);
  }

  private static List<String> missing(ReviewedPlan reviewed) {
    return reviewed.verdicts().stream()
        .flatMap(PrivilegeOffer::lacking)
        .distinct()
        .sorted()
        .toList();
  }

  private static Stream<String> lacking(Verdict verdict) {
    return verdict.isBlocked()
            && verdict.rail() == Rail.RIGHTS
            && verdict.detail() instanceof VerdictDetail.Missing(var privileges)
        ? privileges.stream()
        : Stream.empty();
  }

  private void hint(ReviewedPlan reviewed) {
    if (!hinted
        && reviewed.actor() instanceof Actor.Human
        && SavedLogin.supplies(manager.workspace().settings(), SettingKeys.TOKEN)
        && SavedLogin.personalSecret(manager.workspace()) == null) {
      hinted = true;
      call.printReason(
          "This login only has the role "
              + PivmRole.NAME
              + ". To work with your own privileges from now on: pivm login");
    }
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

  private boolean mayOffer(List<String> missing, ReviewedPlan reviewed) {
    return !asked.containsAll(missing)
        && PivmRole.OPTIONAL.keySet().containsAll(missing)
        && !reviewed.isReadOnly()
        && manager.ask(RoleExtension.MATTERS)
        && reviewed.actor() instanceof Actor.Human
        && !call.parsed().has("--yes")
        && new Prompt(call).present();
  }

  private boolean offer(List<String> missing, String reason, ReviewedPlan reviewed) {
    if (!mayOffer(missing, reviewed)) {
      return false;
    }
    asked.addAll(missing);
    var prompt = new Prompt(call);
    if (!prompt.yes(
        reason
            + "As root, add "
            + SpelledNumbers.list(missing)
            + " to the role "
            + PivmRole.NAME
            + "? It applies to the whole cluster, and to everybody with that role, such as timers and commits.")) {
      return false;
    }
    OwnLogin login = root == null ? manager.ask(RoleExtension.ROOT).orElse(null) : root;
    if (login == null) {
      login =
          new PersonalLogin(call, prompt)
              .logIn(ConfiguredEndpoints.named(manager.workspace()).getFirst());
    }
    root = login;
    try {
      return manager.carryOut(new RoleExtension(login, missing));
    } catch (IOException refused) {
      call.printReason("Nothing was added: " + refused.getMessage() + ".");
      return false;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
