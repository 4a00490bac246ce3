package pivm.assistant;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import pivm.engine.install.InstallLayout;
import pivm.engine.install.Systemd;
import pivm.engine.install.TimerPart;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.workspace.Workspace;
import pivm.proxmox.json.Json;

/** The things that a user has to know or do after a plan, beyond its changes. */
record NextSteps(Workspace site) {
  /** Returns the lines for a complete request; mostly none. */
  List<String> of(Json.Obj resolved) {
    List<String> lines = new ArrayList<>();
    String name = UntrustedText.value(resolved.text("name", ""));
    switch (resolved.text("task", "")) {
      case "snapshot" ->
          lines.add(
              "To go back, losing everything since: plan_task roll_back, to "
                  + name
                  + "; or in a shell: pivm rollback GUEST --to "
                  + name);
      case "restore" -> lines.add("The restored guest is stopped: plan_task start.");
      case "restore_copy" -> lines.add("The copy is stopped, and its network is disconnected.");
      case "empty_node" ->
          lines.add(
              "The node stays out of service until plan_task bring_back_node, which returns its guests.");
      default -> {}
    }
    resolved.get("changes").objects().stream()
        .map(change -> change.text("kind", ""))
        .distinct()
        .forEach(kind -> lines.addAll(timer(kind)));
    return lines;
  }

  /** Says if a timer runs the schedule of a kind; empty for kinds without updates. */
  List<String> timer(String kind) {
    SettingKey key =
        switch (kind) {
          case "host_updates" -> SettingKeys.SVC_HOST_UP;
          case "container_updates" -> SettingKeys.SVC_LXC_UP;
          default -> null;
        };
    if (key == null) {
      return List.of();
    }
    String timer = UntrustedText.name(site.settings().text(key) + ".timer");
    boolean on = new TimerPart(Path.of(InstallLayout.UNITS), timer, Systemd.none()).isOn();
    return List.of(
        on
            ? timer + " is enabled here. It takes a changed schedule when root runs: pivm setup"
            : timer
                + " is not enabled on this machine, so nothing here runs the schedule. Root on a node enables it: pivm setup && systemctl enable --now "
                + timer);
  }
}
