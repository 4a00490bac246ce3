package pivm.gitops.agent;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.install.InstallLayout;
import pivm.engine.install.InstalledTimers;
import pivm.engine.install.JobSchedules;
import pivm.engine.install.TimerMove;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.UnitKeys;
import pivm.engine.store.Store;
import pivm.engine.text.calendar.CalendarExpression;
import pivm.engine.workspace.Workspace;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;
import pivm.gitops.git.GitException;
import pivm.proxmox.command.CommandRunner;
import pivm.proxmox.json.Json;

/**
 * Puts the applied commit's schedules into effect. This machine's timers already take all else from
 * that commit; whether they run at all stays root's choice.
 */
final class CommitSchedules {
  private static final String IMAGES = "gitops-images";

  private final Workspace settings;
  private final Store store;
  private String commit = "";
  private Map<SettingKey, String> committed = Map.of();

  CommitSchedules(Workspace settings, Store store) {
    this.settings = settings;
    this.store = store;
  }

  /** Reads the applied commit's schedules, unless they are known. */
  void read(AgentState state, CommitChecks checks) throws GitException, InterruptedException {
    CommitTree tree = commit.equals(state.applied()) ? null : checks.applied(state);
    if (tree != null) {
      committed = of(tree);
      commit = tree.commit().id();
    }
  }

  private static Map<SettingKey, String> of(CommitTree tree) {
    try {
      return JobSchedules.committed(tree.folder());
    } catch (IOException unreadable) {
      throw new UncheckedIOException("the commit's schedules can't be read", unreadable);
    }
  }

  /** True once each time that the images' declared schedule has come. */
  boolean takeImages(Instant now) {
    String schedule = committed.get(UnitKeys.ISO);
    if (schedule == null) {
      return false;
    }
    String last = store.read(IMAGES).asText();
    Instant next =
        last == null
            ? null
            : CalendarExpression.parse(schedule, ZoneId.systemDefault()).next(Instant.parse(last));
    boolean due = next != null && !next.isAfter(now);
    if (due || last == null || Instant.parse(last).isAfter(now)) {
      store.change(IMAGES, _ -> Json.of(now.toString()));
    }
    return due;
  }

  /** Moves the timers, and returns a sentence for each enabled one that keeps another schedule. */
  List<String> moveTimers(@Nullable String applied) throws InterruptedException {
    InstalledTimers timers = commit.equals(applied) ? timers() : null;
    if (timers == null) {
      return List.of();
    }
    InstallLayout layout = timers.layout();
    Map<SettingKey, String> wanted;
    try {
      wanted =
          JobSchedules.inForce(
              timers.workspace().settings(), layout.at(layout.install()), committed);
    } catch (IOException | IllegalArgumentException localManifest) {
      wanted = committed;
    }
    List<String> left = new ArrayList<>();
    for (JobSchedules.Timer timer : JobSchedules.ALL) {
      SettingKey unit = timer.unit();
      String calendar = wanted.get(unit);
      if (calendar != null && !timers.calendar(unit).isEmpty()) {
        String reason = "a drop-in in " + layout.unit(timers.name(unit)) + ".d sets that";
        try {
          new TimerMove(layout, CommandRunner.local(null)).to(timers.name(unit), calendar);
        } catch (IOException | UncheckedIOException failed) {
          reason = failed.getMessage();
        }
        if (timers.isOn(unit) && !timers.calendar(unit).equals(calendar)) {
          left.add(
              InstalledTimers.differs(timers.name(unit), timers.calendar(unit), calendar)
                  + ": "
                  + reason);
        }
      }
    }
    return left;
  }

  /** Returns a sentence for each changed schedule of updates that nothing here runs on. */
  List<String> unused(CommitTree before, CommitTree next) {
    Map<SettingKey, String> was = of(before);
    Map<SettingKey, String> now = of(next);
    List<String> notes = new ArrayList<>();
    for (SettingKey unit : List.of(UnitKeys.HOST_UP, UnitKeys.LXC_UP)) {
      if (now.containsKey(unit) && !Objects.equals(was.get(unit), now.get(unit))) {
        InstalledTimers timers = timers();
        if (timers == null) {
          notes.add(
              "this machine has no %s for this cluster; on one that has, root runs: pivm setup"
                  .formatted(new InstalledTimers(settings).name(unit)));
        } else if (!timers.isOn(unit)) {
          notes.add(
              "%s is off, so nothing runs on that schedule until root runs: systemctl enable --now %<s"
                  .formatted(timers.name(unit)));
        }
      }
    }
    return notes;
  }

  /** Returns null unless this machine has timers, and they work on this agent's cluster. */
  private @Nullable InstalledTimers timers() {
    var seen = new InstalledTimers(settings);
    if (seen.folder().isEmpty()) {
      return null;
    }
    InstallLayout layout = seen.layout();
    try {
      Workspace installed =
          settings.with(layout.at(layout.install()), settings.environment(), Map.of()).silent();
      var timers = new InstalledTimers(installed);
      ManagedCluster own =
          timers.use(layout.at(layout.install())) ? new ManagedClusters(installed).own() : null;
      return own != null
              && ManagedClusters.folder(own.settings()).equals(ManagedClusters.folder(settings))
          ? timers
          : null;
    } catch (PivmException unclear) {
      // The timers fail for the same reason, and say so.
      return null;
    }
  }
}
