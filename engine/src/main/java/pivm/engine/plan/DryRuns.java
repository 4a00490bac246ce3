package pivm.engine.plan;

import java.util.Set;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.Settings;
import pivm.engine.request.Request;

/** The settings and manifests that only allow plans. */
public final class DryRuns {
  private DryRuns() {}

  /** True for an apply or update that must not run. This takes no connection. */
  public static boolean areRequired(
      Request request, Workspace workspace, DeclaredResources declared) {
    Settings settings = workspace.settings();
    return switch (request) {
      case Request.UpdateAll _ -> ofGuests(settings, declared) || ofNodes(settings, declared);
      case Request.UpdateContainers _, Request.UpdateVms _ -> ofGuests(settings, declared);
      case Request.UpdateHosts _ -> ofNodes(settings, declared);
      case Request.Reconcile apply ->
          settings.flag(SettingKeys.DRY_RUN)
              || (apply.resources().equals(Set.of(ResourceKinds.IMAGES))
                  && settings.flag(SettingKeys.IMAGE_DRY_RUN));
      default -> false;
    };
  }

  private static boolean ofGuests(Settings settings, DeclaredResources declared) {
    return declared.of(ResourceKinds.CONTAINER_UPDATES).dryRun()
        || settings.flag(SettingKeys.LXC_DRY_RUN);
  }

  private static boolean ofNodes(Settings settings, DeclaredResources declared) {
    return declared.of(ResourceKinds.HOST_UPDATES).dryRun()
        || settings.flag(SettingKeys.HOST_DRY_RUN);
  }
}
