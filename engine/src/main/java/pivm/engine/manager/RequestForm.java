package pivm.engine.manager;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.kinds.guest.restore.RestoreOptions;
import pivm.engine.kinds.network.NetworkOptions;
import pivm.engine.model.manifest.GuestSetup;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.manifest.Setting;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.RecordCodec.Adapter;
import pivm.engine.store.RecordVariants;
import pivm.proxmox.json.Json;

/** The JSON format of requests. */
public final class RequestForm {
  private static final RecordVariants<GuestActionPlanner> ACTIONS =
      new RecordVariants<>(
          GuestActionPlanner.class,
          RecordCodec.COMMON
              .withNames(Map.of("timeoutSeconds", "timeout", "target", "name", "secret", "name"))
              .withFlat(GuestSetup.class)
              .with(
                  new Adapter<>(
                      Setting.Secret.class,
                      secret -> Json.of(secret.reference().toString()),
                      json ->
                          new Setting.Secret(
                              Objects.requireNonNull(
                                  SecretReference.parse(String.valueOf(json.asText())))))),
          "do",
          Map.ofEntries(
              Map.entry("start", GuestActionPlanner.Start.class),
              Map.entry("shutdown", GuestActionPlanner.Shutdown.class),
              Map.entry("stop", GuestActionPlanner.Stop.class),
              Map.entry("reboot", GuestActionPlanner.Reboot.class),
              Map.entry("snapshot", GuestActionPlanner.Snapshot.class),
              Map.entry("delete-snapshot", GuestActionPlanner.DeleteSnapshot.class),
              Map.entry("rollback", GuestActionPlanner.Rollback.class),
              Map.entry("send-secret", GuestActionPlanner.SendSecret.class),
              Map.entry("destroy", GuestActionPlanner.Destroy.class),
              Map.entry("migrate", GuestActionPlanner.Migrate.class),
              Map.entry("set-up", GuestActionPlanner.SetUp.class)));

  private static final RecordVariants<Request> REQUESTS =
      new RecordVariants<>(
          Request.class,
          RecordCodec.COMMON
              .withNames(Map.of("guests", "vmids", "goesOn", "continue"))
              .withFlat(RestoreOptions.class)
              .with(
                  new Adapter<>(
                      ResourceKind.class,
                      kind -> Json.of(kind.word()),
                      json ->
                          ResourceKinds.planned(List.of(String.valueOf(json.asText()))).first()),
                  new Adapter<>(
                      GuestActionPlanner.class, ACTIONS::write, json -> action(json.asObject())),
                  new Adapter<>(
                      NetworkOptions.class,
                      RecordCodec.COMMON::write,
                      json -> RecordCodec.COMMON.read(NetworkOptions.DEFAULT, json.asObject()))),
          "request",
          Map.ofEntries(
              Map.entry("reconcile", Request.Reconcile.class),
              Map.entry("act", Request.Act.class),
              Map.entry("change", Request.ChangeOnce.class),
              Map.entry("recreate", Request.Recreate.class),
              Map.entry("restore", Request.Restore.class),
              Map.entry("resume", Request.Resume.class),
              Map.entry("back-up", Request.BackUp.class),
              Map.entry("rehearse", Request.Rehearse.class),
              Map.entry("try", Request.TryOut.class),
              Map.entry("undo", Request.Undo.class),
              Map.entry("update-containers", Request.UpdateContainers.class),
              Map.entry("update-all", Request.UpdateAll.class),
              Map.entry("shut-down-cluster", Request.ShutDownCluster.class),
              Map.entry("start-cluster", Request.StartCluster.class),
              Map.entry("update-vms", Request.UpdateVms.class),
              Map.entry("update-hosts", Request.UpdateHosts.class),
              Map.entry("maintenance", Request.Maintenance.class),
              Map.entry("reboot-node", Request.RebootNode.class),
              Map.entry("revert-network", Request.RevertNetwork.class)));

  public static Json.Obj write(Request request) {
    return REQUESTS.write(request);
  }

  /**
   * Parses a request.
   *
   * @throws IllegalArgumentException if it was written by a later version
   */
  public static Request read(Json.Obj form) {
    return known(REQUESTS.read(form), "request " + form.text("request"));
  }

  private static GuestActionPlanner action(Json.Obj form) {
    return known(ACTIONS.read(form), "action " + form.text("do"));
  }

  private static <T> T known(@Nullable T one, String label) {
    if (one == null) {
      throw new IllegalArgumentException("the " + label + " is not known");
    }
    return one;
  }

  private RequestForm() {}
}
