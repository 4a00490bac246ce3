package pivm.assistant;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import pivm.engine.install.InstallLayout;
import pivm.engine.install.Systemd;
import pivm.engine.install.TimerPart;
import pivm.engine.model.manifest.ContainerUpdates;
import pivm.engine.model.manifest.HostUpdates;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.UnitKeys;
import pivm.engine.workspace.Workspace;
import pivm.gitops.plan.PlanDraft;
import pivm.proxmox.json.Json;

/** Follow-up information and next steps for the user after a plan. */
record NextSteps(Workspace site) {
  private static final Set<String> EVERYTHING =
      Set.of("all", "all_nodes", "all_containers", "all_vms");

  /** Returns the lines for a plan that isn't applied yet; usually empty. */
  List<String> planned(PlanDraft draft) {
    Json.Obj resolved = draft.resolved();
    List<String> lines = new ArrayList<>();
    String task = resolved.text("task", "");
    if (task.equals("restore")) {
      lines.add(
          "To keep the guest unchanged and restore the backup as a separate copy, use"
              + " restore_copy.");
    }
    if (task.equals("update")
        && resolved.list("targets").stream()
            .anyMatch(one -> EVERYTHING.contains(String.valueOf(one.asText())))) {
      lines.add(
          "It starts when it is applied. For a later time: the user approves it now, and you apply it then (within 7 days, if the plan is unchanged)."
              + " Or let the timers update containers and nodes: plan_change schedule, such as Sat 22:00, in container_updates (now "
              + UntrustedText.value(draft.containerUpdates().schedule())
              + ") and host_updates (now "
              + UntrustedText.value(draft.hostUpdates().schedule())
              + ").");
      if (resolved.list("targets").contains(Json.of("all"))
          && draft.containerUpdates().vms().isEmpty()) {
        lines.add("For the VMs, make a second plan: plan_task update, all_vms.");
      }
    }
    if (resolved.get("changes").objects().stream()
        .anyMatch(change -> change.text("kind", "").equals("host_updates"))) {
      lines.add(reboots(draft.hostUpdates()));
    }
    if (resolved.get("changes").objects().stream()
        .anyMatch(change -> change.text("kind", "").equals("container_updates"))) {
      lines.add(guests(draft.containerUpdates()));
    }
    lines.addAll(always(resolved));
    return lines;
  }

  /** Returns the lines for a plan that is done; usually empty. */
  List<String> done(Json.Obj resolved) {
    List<String> lines = new ArrayList<>();
    if (resolved.text("task", "").equals("restore")) {
      lines.add("The guest was left stopped. To start it: plan_task start " + guest(resolved));
    }
    lines.addAll(always(resolved));
    return lines;
  }

  /** Reports whether scheduled updates reboot nodes. */
  static String reboots(HostUpdates manifest) {
    if (manifest.reboot() == HostUpdates.Reboot.NEVER) {
      return "Updates never reboot nodes.";
    }
    return (manifest.rebootSaid()
            ? "Scheduled updates reboot nodes without asking."
            : "As long as reboot is not set, a node only reboots after a person has approved it.")
        + " For updates without reboots: reboot=never.";
  }

  /** Says which guests the schedule updates, and if they restart. */
  static String guests(ContainerUpdates manifest) {
    return (manifest.reboot()
            ? "Guests restart without asking if an update requires it."
            : "Updates never restart guests.")
        + " The timer only updates containers. VMs are updated on request"
        + (manifest.vms().isEmpty()
            ? "; vms=* includes them in plan_task update, all."
            : ", also by plan_task update, all.");
  }

  private List<String> always(Json.Obj resolved) {
    List<String> lines = new ArrayList<>();
    String name = UntrustedText.value(resolved.text("name", ""));
    switch (resolved.text("task", "")) {
      case "snapshot" ->
          lines.add(
              "To roll back and lose all later changes: plan_task roll_back, to "
                  + name
                  + "; or in a shell: pivm rollback "
                  + guest(resolved)
                  + " --to "
                  + name);
      case "empty_node" ->
          lines.add(
              "Stopped guests stay on the node (use plan_task move to move them). It is out"
                  + " of service until plan_task bring_back_node, which moves the other guests"
                  + " back.");
      default -> {}
    }
    resolved.get("changes").objects().stream()
        .map(change -> change.text("kind", ""))
        .distinct()
        .forEach(kind -> lines.addAll(timer(kind)));
    return lines;
  }

  private static String guest(Json.Obj resolved) {
    List<Json> targets = resolved.list("targets");
    String first = targets.size() == 1 ? String.valueOf(targets.getFirst().asText()) : "";
    return first.matches("[\\w.-]{1,32}") ? first : "GUEST";
  }

  /** Reports whether a timer runs a kind's schedule; empty for kinds without updates. */
  List<String> timer(String kind) {
    SettingKey key =
        switch (kind) {
          case "host_updates" -> UnitKeys.HOST_UP;
          case "container_updates" -> UnitKeys.LXC_UP;
          default -> null;
        };
    if (key == null) {
      return List.of();
    }
    String timer = UntrustedText.name(site.settings().text(key) + ".timer");
    boolean on = new TimerPart(Path.of(InstallLayout.UNITS), timer, Systemd.none()).isOn();
    return List.of(
        on
            ? timer + " is enabled here. A changed schedule takes effect when root runs: pivm setup"
            : timer
                + " is off here, so the schedule won't run. To enable it, as root on a node: pivm setup && systemctl enable --now "
                + timer);
  }
}
