package pivm.cli.install;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.cli.terminal.CommandCall;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.SettingSource;
import pivm.engine.model.settings.Settings;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.Manager;
import pivm.engine.procedures.install.InstalledTimers;
import pivm.engine.procedures.install.JobSchedules;
import pivm.engine.rails.Actor;
import pivm.engine.report.NameList;
import pivm.engine.store.Document;
import pivm.proxmox.json.Json;

/**
 * Tells a person what a folder declares for timers that aren't on this machine, since {@link
 * OutdatedUnits} can't compare that. Every new folder has the default schedules, so those aren't
 * named.
 */
public final class UnseenTimers {
  private UnseenTimers() {}

  public static void note(CommandCall call) {
    note(call, declared(call));
  }

  /** Only says it if the values have changed since this last said it. */
  public static void noteOnce(CommandCall call, Manager manager) {
    SortedMap<String, String> declared = declared(call);
    if (declared.isEmpty() || call.parsed().has("--quiet")) {
      return;
    }
    var noted =
        new Document(
            ClusterManager.of(manager).context().store(),
            "local/timers-" + TextDigest.of(call.workspace().selectedManifests().toString(), 12));
    Json values = Json.object().put("noted", TextDigest.of(declared.toString(), 12)).build();
    try {
      if (noted.read().equals(values)) {
        return;
      }
      noted.change(_ -> values);
    } catch (UncheckedIOException unwritable) {
      // It is said again next time.
    }
    note(call, declared);
  }

  private static void note(CommandCall call, SortedMap<String, String> declared) {
    if (!declared.isEmpty()) {
      call.workspace()
          .remark(
              "note: not compared, since no timer on this machine uses this folder: "
                  + NameList.inSentence(List.copyOf(declared.keySet()))
                  + ". Where the timers run: pivm drift");
    }
  }

  /** Returns the values by their names. */
  private static SortedMap<String, String> declared(CommandCall call) {
    var declared = new TreeMap<String, String>();
    Workspace workspace = call.workspace();
    var timers = new InstalledTimers(workspace);
    if (!(call.caller().actor() instanceof Actor.Human)
        || OutdatedUnits.usesTheirFolder(workspace, timers)
        || (workspace.option(Workspace.CLUSTER) != null && timers.isSetUp())) {
      return declared;
    }
    for (Settings.Value one : workspace.settings().all()) {
      if (one.source() instanceof SettingSource.File
          && isForSetUp(one.key())
          && one.text() != null
          && !one.text().equals(one.key().otherwise())) {
        declared.put(one.key().path(), one.text());
      }
    }
    try {
      Map<SettingKey, String> schedules =
          JobSchedules.inForce(workspace.settings(), workspace.selectedManifests(), Map.of());
      for (JobSchedules.Timer timer : JobSchedules.ALL) {
        String schedule = schedules.getOrDefault(timer.unit(), timer.usual());
        if (!schedule.equals(timer.usual())) {
          declared.put("the schedule in " + timer.kind().path(), schedule);
        }
      }
    } catch (IOException | IllegalArgumentException faulty) {
      // The manifest's own reader names that.
    }
    return declared;
  }

  /** Every command uses the two folders. */
  private static boolean isForSetUp(SettingKey key) {
    return key.section().equals("setup")
        ? !List.of(SettingKeys.INSTALL_DIR, SettingKeys.STATE_DIR).contains(key)
        : key.name().matches("(?i).*schedule");
  }
}
