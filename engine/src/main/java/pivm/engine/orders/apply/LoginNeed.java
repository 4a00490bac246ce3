package pivm.engine.orders.apply;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.Query;
import pivm.engine.connect.OwnLogin;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.plan.Step;
import pivm.engine.model.settings.GitKeys;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.PermissionCheck;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.rails.AccessSteps;
import pivm.engine.rails.Actor;
import pivm.engine.rails.review.ReviewedPlan;

/**
 * Tells whether approving some plans takes a person's own login, and whether a login will do.
 *
 * @param manager acts for the approver
 */
public record LoginNeed(ClusterSession manager, List<PlanningResult> plans) {

  /** What to do without root's login. */
  public static final String AS_ROOT =
      "Run the command in a terminal, where it asks for root's password, or set up ssh: pivm setup --ssh root@NODE";

  public static LoginNeed of(ClusterSession manager, List<PreparedPlan> plans) {
    return new LoginNeed(manager, plans.stream().map(PreparedPlan::planned).toList());
  }

  public boolean exists() {
    return sendsChanges() || plans.stream().anyMatch(one -> !one.reviewed().personal().isEmpty());
  }

  /**
   * True if the login has to send changes, so that an approval can't be kept for later. That
   * includes those that narrow access: a later run's token may have fewer privileges than this one.
   */
  public boolean sendsChanges() {
    return plans.stream().anyMatch(one -> one.reviewed().needsOwnLogin());
  }

  /** True if that login has to be root's. */
  public boolean isOfRoot() {
    return plans.stream().anyMatch(one -> !one.reviewed().personal().root().isEmpty());
  }

  /** Returns the login that the approver has without a password; null if there is none. */
  public @Nullable OwnLogin connected() {
    if (!(manager.context().actor() instanceof Actor.Human)) {
      return null;
    }
    return isOfRoot()
        ? OwnLogin.ofRoot(manager.connection())
        : OwnLogin.connected(manager.connection(), manager.workspace());
  }

  public AccessRights rights(OwnLogin login) {
    return login.rights(manager.connection().proxmox());
  }

  /** Says why Proxmox wouldn't let a person make the changes to access; empty if it would. */
  public String against(OwnLogin login) {
    AccessRights rights = rights(login);
    return plans.stream()
        .map(one ->
            PermissionCheck.of(one.request(), rights)
                .against(login.account(), steps(one.reviewed())))
        .filter(why -> !why.isEmpty())
        .findFirst()
        .orElse("");
  }

  private static Set<String> steps(ReviewedPlan reviewed) {
    return reviewed.plan().steps().stream()
        .filter(step ->
            reviewed.personal().includes(step)
                || (AccessSteps.isWrite(step) && !reviewed.blockedSteps().contains(step.id())))
        .map(Step::id)
        .collect(Collectors.toSet());
  }

  /**
   * @throws PivmException if there is no login, or its person may not make the changes
   */
  public OwnLogin checked(@Nullable OwnLogin login) {
    if (login == null && isOfRoot()) {
      throw new PivmException(
          ExitCode.NOT_PERMITTED,
          "Nothing was changed: only root@pam may do this, and no token.",
          AS_ROOT);
    }
    if (login == null) {
      throw new PivmException(
          ExitCode.UNCONFIRMED,
          "Nothing was changed: this change to access takes a person's own login to this cluster, not PIVM's token.",
          "Run the command in a terminal, where it asks for your login"
              + (manager.workspace().settings().text(GitKeys.URL) == null
                  ? ", or set PIVM_TOKEN to a token of your own."
                  : "."));
    }
    String against = against(login);
    if (!against.isEmpty()) {
      throw new PivmException(
          ExitCode.NOT_PERMITTED,
          "Nothing was changed: " + against,
          "Ask somebody who has these privileges to approve it.");
    }
    return login;
  }

  public static Query.Brief<LoginNeed> of(List<PreparedPlan> plans) {
    return (cluster, _) -> of(cluster, plans);
  }

  public static Query.Brief<LoginNeed> of(PlanningResult planned) {
    return (cluster, _) -> new LoginNeed(cluster, List.of(planned));
  }
}
