package pivm.gitops.plan;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import pivm.engine.install.InstallLayout;
import pivm.engine.install.Systemd;
import pivm.engine.install.TimerPart;
import pivm.engine.model.manifest.ContainerUpdates;
import pivm.engine.model.manifest.HostUpdates;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.UnitKeys;
import pivm.engine.report.PrintableText;
import pivm.engine.workspace.Workspace;
import pivm.proxmox.json.Json;

/** Explains the update settings to an assistant, and to the person who approves its plan. */
public record ScheduleNotes(Workspace site) {
  private static final String HOSTS = "host_updates";
  private static final String GUESTS = "container_updates";

  /** Returns the effects of the settings that a plan changes, and the state of their timers. */
  List<String> of(PlanDraft draft) {
    List<String> kinds = kinds(draft.resolved());
    List<String> lines = new ArrayList<>();
    if (kinds.contains(HOSTS)) {
      lines.add(
          runs(UnitKeys.HOST_UP, "nodes", draft.hostUpdates().schedule())
              + reboots(draft.hostUpdates()));
    }
    if (kinds.contains(GUESTS)) {
      ContainerUpdates manifest = draft.containerUpdates();
      lines.add(runs(UnitKeys.LXC_UP, "containers", manifest.schedule()) + guests(manifest));
    }
    lines.addAll(timers(kinds));
    return lines;
  }

  private String runs(SettingKey unit, String what, String schedule) {
    return timer(unit) + " updates " + what + " (" + PrintableText.line(schedule) + "). ";
  }

  /** Returns the kinds of object that a request changes. */
  public static List<String> kinds(Json.Obj resolved) {
    return resolved.get("changes").objects().stream()
        .map(change -> change.text("kind", ""))
        .toList();
  }

  /** Reports whether scheduled updates reboot nodes. */
  public static String reboots(HostUpdates manifest) {
    if (manifest.reboot() == HostUpdates.Reboot.NEVER) {
      return "Updates never reboot nodes.";
    }
    return (manifest.rebootSaid()
            ? "Scheduled updates reboot nodes without asking."
            : "Unless the reboot option is set, each node reboot needs approval.")
        + " For updates without reboots: reboot=never.";
  }

  /** Explains whether updates restart guests, and which VMs the scheduled updates cover. */
  public String guests(ContainerUpdates manifest) {
    return (manifest.reboot()
            ? "If an update requires a restart, PIVM restarts the guest without asking. "
            : "Updates never restart guests. ")
        + timer(UnitKeys.VM_UP)
        + (manifest.vms().isEmpty()
            ? " doesn't update any VMs until you select some in the vms field; vms=* selects all of them."
            : " runs on the same schedule and updates only the VMs selected in the vms field.");
  }

  /**
   * Explains which of the timers for the given kinds are disabled, and how to enable them. Returns
   * an empty list if none of the kinds has a timer.
   */
  public List<String> timers(List<String> kinds) {
    List<String> all = new ArrayList<>();
    if (kinds.contains(HOSTS)) {
      all.add(timer(UnitKeys.HOST_UP));
    }
    if (kinds.contains(GUESTS)) {
      all.addAll(List.of(timer(UnitKeys.LXC_UP), timer(UnitKeys.VM_UP)));
    }
    List<String> off =
        all.stream()
            .filter(one -> !new TimerPart(Path.of(InstallLayout.UNITS), one, Systemd.none()).isOn())
            .toList();
    if (all.isEmpty()) {
      return List.of();
    }
    return List.of(
        off.isEmpty()
            ? "The timers are enabled on this machine. A changed schedule takes effect when root runs: pivm setup"
            : (off.equals(all) && all.size() > 1
                    ? "The timers are"
                    : String.join(" and ", off) + (off.size() == 1 ? " is" : " are"))
                + " off on this machine, so the schedule won't run until root runs this on a node: pivm setup && systemctl enable --now "
                + String.join(" ", off));
  }

  private String timer(SettingKey unit) {
    return PrintableText.line(site.settings().text(unit) + ".timer");
  }
}
