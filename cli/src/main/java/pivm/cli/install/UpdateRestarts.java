package pivm.cli.install;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.HostUpdates;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.UnitKeys;
import pivm.engine.plan.edit.ManifestTexts;
import pivm.engine.procedures.install.InstalledTimers;
import pivm.engine.procedures.install.ScheduledJob;

/** Tells what the update timers restart, and when, and lets a person allow that. */
record UpdateRestarts(Workspace manifests, List<ScheduledJob> jobs) {
  static final String OPTION = "--allow-reboots";
  private static final String ANSWER = "reboot";
  private static final List<String> IF_REQUIRED = List.of("reboot=if-required");

  /** Returns the end of the question whether to enable the timers. */
  String choices() {
    return isOffered()
        ? "  yes     %s\n  %s  %s\nType yes or %s: "
            .formatted(text(), ANSWER, text(true, true), ANSWER)
        : text() + " Type yes: ";
  }

  boolean isAllowedBy(@Nullable String typed) {
    return typed != null && ANSWER.equalsIgnoreCase(typed.strip()) && isOffered();
  }

  private boolean isOffered() {
    return !followsGit() && !(restartsGuests() && rebootsNodes());
  }

  private boolean followsGit() {
    return new InstalledTimers(manifests).hasAgent();
  }

  void allow() throws IOException {
    if (isOffered()) {
      ManifestChange guests = new ManifestChange.SetUpdates(false, IF_REQUIRED);
      ManifestTexts.write(
          manifests,
          rebootsNodes()
              ? List.of(guests)
              : List.of(guests, new ManifestChange.SetUpdates(true, IF_REQUIRED)));
    }
  }

  /** Says what the manifests allow now. */
  String text() {
    return followsGit()
        ? "Whether updates restart anything is up to \"reboot\" in git's update manifests."
        : text(restartsGuests(), rebootsNodes());
  }

  private String text(boolean guests, boolean nodes) {
    return "When updates need it, "
        + (guests ? "guests restart (" + schedule(UnitKeys.LXC_UP) + ")" : "no guest restarts")
        + " and "
        + (nodes
            ? "nodes reboot ("
                + schedule(UnitKeys.HOST_UP)
                + "); a single node's guests are down meanwhile."
            : "no node reboots unasked.");
  }

  private boolean restartsGuests() {
    return new DeclaredResources(manifests).ifValid(ResourceKinds.CONTAINER_UPDATES).reboot();
  }

  private boolean rebootsNodes() {
    HostUpdates hosts = new DeclaredResources(manifests).ifValid(ResourceKinds.HOST_UPDATES);
    return hosts.rebootSaid() && hosts.reboot() != HostUpdates.Reboot.NEVER;
  }

  private String schedule(SettingKey unit) {
    return jobs.stream()
        .filter(job -> job.unit().equals(manifests.settings().text(unit)))
        .map(ScheduledJob::calendar)
        .findFirst()
        .orElse("");
  }
}
