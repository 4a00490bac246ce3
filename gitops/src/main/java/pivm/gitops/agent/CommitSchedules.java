package pivm.gitops.agent;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.UnitKeys;
import pivm.engine.procedures.install.InstallLayout;
import pivm.engine.procedures.install.InstalledTimers;
import pivm.engine.procedures.install.JobSchedules;
import pivm.engine.procedures.install.TimerMove;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;
import pivm.gitops.git.GitException;
import pivm.proxmox.command.CommandRunner;

/**
 * Puts the applied commit's schedules into effect. This machine's timers already take all else from
 * that commit; whether they run at all stays root's choice.
 */
final class CommitSchedules {
  /**
   * The commit's schedules that aren't in effect.
   *
   * @param failed false if root has chosen each of them to be so
   */
  record Left(List<String> notes, boolean failed) {}

  private final Workspace settings;
  private String commit = "";
  private Map<SettingKey, String> committed = Map.of();

  CommitSchedules(Workspace settings) {
    this.settings = settings;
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

  /** Gives this machine's timers the schedules that are in force. */
  Left moveTimers(@Nullable String applied) throws InterruptedException {
    InstalledTimers timers = commit.equals(applied) ? timers() : null;
    if (timers == null) {
      return new Left(List.of(), false);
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
    List<String> notes = new ArrayList<>();
    boolean failed = false;
    for (JobSchedules.Timer timer : JobSchedules.ALL) {
      SettingKey unit = timer.unit();
      String name = timers.name(unit);
      String calendar = wanted.get(unit);
      if (calendar == null || timers.calendar(name).isEmpty()) {
        continue;
      }
      String failure = null;
      try {
        new TimerMove(layout, CommandRunner.local(null)).to(name, calendar);
      } catch (IOException | UncheckedIOException unwritten) {
        failure = String.valueOf(unwritten.getMessage());
      }
      if (committed.containsKey(unit)
          && timers.isOn(unit)
          && !timers.calendar(name).equals(calendar)) {
        failed |= failure != null;
        notes.add(
            InstalledTimers.differs(name, timers.calendar(name), calendar)
                + "; "
                + (failure == null ? timers.overridden(name) : failure));
      }
    }
    // The agent turns this timer off when it begins, but never asks for new versions itself.
    if (committed.containsKey(UnitKeys.ISO) && !timers.isOn(UnitKeys.ISO)) {
      notes.add(InstalledTimers.off(timers.name(UnitKeys.ISO)));
    }
    return new Left(notes, failed);
  }

  /** Returns a sentence for each changed schedule that nothing here runs on. */
  List<String> unused(CommitTree before, CommitTree next) {
    Map<SettingKey, String> was = of(before);
    Map<SettingKey, String> now = of(next);
    List<String> notes = new ArrayList<>();
    for (SettingKey unit : List.of(UnitKeys.HOST_UP, UnitKeys.LXC_UP, UnitKeys.ISO)) {
      if (now.containsKey(unit) && !Objects.equals(was.get(unit), now.get(unit))) {
        InstalledTimers timers = timers();
        if (timers == null) {
          notes.add(
              "this machine has no %s for this cluster; on one that has, root runs: pivm setup"
                  .formatted(new InstalledTimers(settings).name(unit)));
        } else if (!timers.isOn(unit)) {
          notes.add(InstalledTimers.off(timers.name(unit)));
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
