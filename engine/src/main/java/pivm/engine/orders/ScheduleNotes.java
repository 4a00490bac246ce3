package pivm.engine.orders;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.ContainerUpdates;
import pivm.engine.model.manifest.HostUpdates;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.UnitKeys;
import pivm.engine.plan.stored.Edit;
import pivm.engine.plan.stored.Order;
import pivm.engine.plan.stored.ScheduleOutlook;
import pivm.engine.procedures.install.InstalledTimers;
import pivm.engine.procedures.install.JobSchedules;
import pivm.engine.report.PrintableText;

/** Explains the update settings to an assistant, and to the person who approves its plan. */
public record ScheduleNotes(Workspace workspace, DeclaredResources declared) {
  private static final String HOSTS = "host_updates";
  private static final String GUESTS = "container_updates";

  /** Returns the effects of the settings that a plan changes, and the state of their timers. */
  List<String> of(OrderDraft draft) {
    List<String> kinds = draft.order().kinds();
    List<String> lines = new ArrayList<>();
    if (kinds.contains(HOSTS)) {
      lines.add(runs(UnitKeys.HOST_UP, "nodes", hosts().schedule()) + reboots(hosts()));
    }
    if (kinds.contains(GUESTS)) {
      ContainerUpdates manifest = containers();
      lines.add(runs(UnitKeys.LXC_UP, "containers", manifest.schedule()) + guests(manifest));
    }
    List<String> enabled = toEnable(draft);
    if (enabled.isEmpty()) {
      lines.addAll(timers(kinds));
    } else {
      lines.add(
          "To put the schedule into effect, approve with pivm approve on this node. It offers to apply this plan and enable "
              + String.join(", ", enabled)
              + "; the web page can't do that.");
    }
    return lines;
  }

  private String runs(SettingKey unit, String target, String schedule) {
    return timer(unit) + " updates " + target + " (" + PrintableText.line(schedule) + "). ";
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

  private HostUpdates hosts() {
    return declared.of(ResourceKinds.HOST_UPDATES);
  }

  private ContainerUpdates containers() {
    return declared.of(ResourceKinds.CONTAINER_UPDATES);
  }

  /** Returns the timers that these kinds need, with their declared schedules. */
  private SequencedMap<SettingKey, String> needed(List<String> kinds) {
    SequencedMap<SettingKey, String> needed = new LinkedHashMap<>();
    if (kinds.contains(HOSTS)) {
      needed.put(UnitKeys.HOST_UP, hosts().schedule());
    }
    if (kinds.contains(GUESTS)) {
      needed.put(UnitKeys.LXC_UP, containers().schedule());
      if (!containers().vms().isEmpty()) {
        needed.put(UnitKeys.VM_UP, containers().schedule());
      }
    }
    return needed;
  }

  /**
   * Returns the timers that a person has to enable or reschedule for a plan to take effect; empty
   * if that can't be done on this machine.
   */
  public List<String> toEnable(OrderDraft draft) {
    var timers = new InstalledTimers(workspace);
    if (draft.order().edits().isEmpty()
        || draft.prepared() != null
        || !ScheduleOutlook.timersUse(workspace)) {
      return List.of();
    }
    // A change of another field is no reason to enable updates that are off.
    List<String> kinds =
        draft.order().edits().stream()
            .filter(edit ->
                timers.isOn(edit.kind().equals(HOSTS) ? UnitKeys.HOST_UP : UnitKeys.LXC_UP)
                    || edit.fields().contains("schedule"))
            .map(Edit::kind)
            .toList();
    return needed(kinds).entrySet().stream()
        .filter(one ->
            !timers.isOn(one.getKey())
                || !timers.calendar(one.getKey()).equals(JobSchedules.checked(one.getValue())))
        .map(one -> timer(one.getKey()))
        .toList();
  }

  /**
   * Reports which of the timers for these kinds are enabled, and how to enable the rest; empty if
   * the kinds need no timers.
   */
  public List<String> timers(List<String> kinds) {
    var timers = new InstalledTimers(workspace);
    List<String> on = new ArrayList<>();
    List<String> off = new ArrayList<>();
    List<String> lines = new ArrayList<>();
    boolean outdated = false;
    for (var one : needed(kinds).entrySet()) {
      if (timers.isUnknown(one.getKey())) {
        lines.add(
            "The state of "
                + timer(one.getKey())
                + " is unknown, because its unit files can't be read.");
      } else if (timers.isOn(one.getKey())) {
        String calendar = timers.calendar(one.getKey());
        on.add(timer(one.getKey()) + " (" + PrintableText.line(calendar) + ")");
        outdated |= !calendar.equals(JobSchedules.checked(one.getValue()));
      } else {
        off.add(timer(one.getKey()));
      }
    }
    if (!on.isEmpty()) {
      lines.add(
          "Enabled on this machine: "
              + String.join(", ", on)
              + "."
              + (timers.hasAgent()
                  ? " The git agent gives them the schedule of each commit."
                  : outdated || !ScheduleOutlook.timersUse(workspace)
                      ? " A changed schedule takes effect when root runs: pivm setup"
                      : ""));
    }
    if (!off.isEmpty()) {
      lines.add(
          (on.isEmpty() && off.size() > 1
                  ? "The timers are"
                  : String.join(" and ", off) + (off.size() == 1 ? " is" : " are"))
              + " off on this machine, so the schedule won't run until root runs this on a node: pivm setup && systemctl enable --now "
              + String.join(" ", off));
    }
    return lines;
  }

  /** Compares the schedules that an order sets with this machine's timers. */
  public List<String> unmet(Order order) {
    var timers = new InstalledTimers(workspace);
    List<String> kinds =
        order.edits().stream()
            .filter(edit -> edit.fields().contains("schedule") || edit.fields().contains("vms"))
            .map(Edit::kind)
            .toList();
    List<String> lines = new ArrayList<>();
    needed(kinds)
        .forEach((unit, schedule) -> {
          if (timers.isUnknown(unit) || !timers.isOn(unit)) {
            lines.add(UnmetChanges.UNKNOWN + "no timer is known to run this schedule.");
          } else if (!timers.calendar(unit).equals(JobSchedules.checked(schedule))) {
            lines.add(UnmetChanges.MARK + timer(unit) + " still has another schedule.");
          }
        });
    return lines.stream().distinct().toList();
  }

  private String timer(SettingKey unit) {
    return PrintableText.line(new InstalledTimers(workspace).name(unit));
  }
}
