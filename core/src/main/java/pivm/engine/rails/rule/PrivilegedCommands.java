package pivm.engine.rails.rule;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ImageMark;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.AppUpdate;
import pivm.engine.model.operation.CommandRun;
import pivm.engine.model.operation.ContainerImageOperation;
import pivm.engine.model.operation.HealthOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.operation.SetupOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.Actor;
import pivm.engine.rails.AppUpdateApproval;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.ReviewRequest;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;

/**
 * Root in a privileged container is close to root on its node, so the commands that manifests run
 * there count as root's. Whoever applies their own folder sends them through their own root shell,
 * and reads them with the plan, but needs no approval. What a commit or an assistant has written
 * waits for root.
 */
public final class PrivilegedCommands {
  static final String REASON = "only root may run commands in a privileged container";

  private PrivilegedCommands() {}

  static boolean needRoot(Step step, ProjectedCluster before) {
    ReviewRequest request = before.request();
    boolean foreign =
        request.actor() instanceof Actor.Commit
            || request.actor() instanceof Actor.Assistant
            || (request.access().fromGit() && !step.isCommand());
    return foreign && areRun(step, before);
  }

  /** True if a step runs a manifest's commands in a privileged container, whoever wrote them. */
  public static boolean areRun(Step step, ProjectedCluster before) {
    return switch (step.operation()) {
      // Other updates only run commands that the machine's own manifests have, or that a person has
      // approved. A page's user is checked like a commit without an id.
      case PatchOperation.Upgrade _ ->
          ((before.request().actor() instanceof Actor.Commit commit && !commit.id().isEmpty())
                  || isUnapproved(AppUpdateApproval.of(step, before.request())))
              && isPrivileged(before.predicted(step.vmid()));
      case SetupOperation _, CommandRun _ -> isPrivileged(before.predicted(step.vmid()));
      case Operation.Configure configure ->
          configure.set().keySet().stream().anyMatch(PrivilegedCommands::isCommand)
              && isPrivileged(before.predicted(step.vmid()));
      case Operation.Create create ->
          create.parameters().keySet().stream().anyMatch(PrivilegedCommands::isCommand)
              && create.parameters().get("unprivileged") instanceof Setting.Value(String text)
              && !BooleanText.isOn(text);
      default ->
          !checks(step.operation()).isEmpty()
              && !(step.operation() instanceof PatchOperation)
              && isPrivileged(before.predicted(step.vmid()));
    };
  }

  private static boolean isUnapproved(@Nullable AppUpdateApproval app) {
    return app != null && !app.approved();
  }

  /** True for the keys that decide what a container's first process runs. */
  public static boolean isCommand(String key) {
    return key.equals(ImageMark.ENTRYPOINT) || key.equals(ImageMark.ENV);
  }

  /** Returns the health checks' and update commands that an operation runs. */
  public static List<String> checks(Operation operation) {
    return switch (operation) {
      case HealthOperation check -> of(check.health());
      case ContainerImageOperation.ReplaceRoot replace -> of(replace.health());
      case PatchOperation patch ->
          Stream.concat(
                  of(patch.terms().healthCheck()).stream(),
                  Stream.ofNullable(patch.terms().app()).map(AppUpdate::text))
              .toList();
      default -> List.of();
    };
  }

  private static List<String> of(@Nullable GuestHealth health) {
    return health == null ? List.of() : of(health.command());
  }

  private static List<String> of(@Nullable String command) {
    return command == null ? List.of() : List.of(command);
  }

  /** A container whose config is unknown may be privileged. */
  public static boolean isPrivileged(@Nullable ObservedGuest guest) {
    if (guest == null || guest.type() != GuestType.LXC) {
      return false;
    }
    GuestConfig config = guest.config();
    return config == null || !BooleanText.isOn(config.value("unprivileged"));
  }
}
