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

/** Explains the settings of updates to an assistant, and to the person who approves its plan. */
public record ScheduleNotes(Workspace site) {
  /** Returns the effects of the settings that a plan changes, and the state of their timers. */
  public List<String> of(PlanDraft draft) {
    List<String> lines = effects(draft);
    kinds(draft).forEach(kind -> lines.addAll(timer(kind)));
    return lines;
  }

  /** Says what is updated and restarted under the settings that a plan changes. */
  public List<String> effects(PlanDraft draft) {
    List<String> lines = new ArrayList<>();
    if (kinds(draft).contains("host_updates")) {
      lines.add(reboots(draft.hostUpdates()));
    }
    if (kinds(draft).contains("container_updates")) {
      lines.add(guests(draft.containerUpdates()));
    }
    return lines;
  }

  private static List<String> kinds(PlanDraft draft) {
    return draft.resolved().get("changes").objects().stream()
        .map(change -> change.text("kind", ""))
        .distinct()
        .toList();
  }

  /** Reports whether scheduled updates reboot nodes. */
  public static String reboots(HostUpdates manifest) {
    if (manifest.reboot() == HostUpdates.Reboot.NEVER) {
      return "Updates never reboot nodes.";
    }
    return (manifest.rebootSaid()
            ? "Scheduled updates reboot nodes without asking."
            : "As long as reboot is not set, a node only reboots after a person has approved it.")
        + " For updates without reboots: reboot=never.";
  }

  /** Says which guests the schedule updates, and if they restart. */
  public static String guests(ContainerUpdates manifest) {
    return (manifest.reboot()
            ? "Guests restart without asking if an update requires it."
            : "Updates never restart guests.")
        + " The timer only updates containers. VMs are updated on request"
        + (manifest.vms().isEmpty()
            ? "; vms=* includes them in an update of everything."
            : ", also in an update of everything.");
  }

  /** Reports whether a timer runs a kind's schedule; empty for kinds without updates. */
  public List<String> timer(String kind) {
    SettingKey key =
        switch (kind) {
          case "host_updates" -> UnitKeys.HOST_UP;
          case "container_updates" -> UnitKeys.LXC_UP;
          default -> null;
        };
    if (key == null) {
      return List.of();
    }
    String timer = PrintableText.line(site.settings().text(key) + ".timer");
    boolean on = new TimerPart(Path.of(InstallLayout.UNITS), timer, Systemd.none()).isOn();
    return List.of(
        on
            ? timer + " is enabled here. A changed schedule takes effect when root runs: pivm setup"
            : timer
                + " is off here, so the schedule won't run. To enable it, as root on a node: pivm setup && systemctl enable --now "
                + timer);
  }
}
