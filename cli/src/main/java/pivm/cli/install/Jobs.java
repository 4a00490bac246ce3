package pivm.cli.install;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import pivm.cli.kit.KitCommands;
import pivm.cli.terminal.CommandCall;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.model.settings.KitKeys;
import pivm.engine.model.settings.RehearsalKeys;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.Settings;
import pivm.engine.model.settings.UnitKeys;
import pivm.engine.procedures.install.InstallLayout;
import pivm.engine.procedures.install.InstalledTimers;
import pivm.engine.procedures.install.JobSchedules;
import pivm.engine.procedures.install.ScheduledJob;
import pivm.engine.procedures.install.ScheduledJob.Confinement;
import pivm.engine.procedures.kit.KitDestination;
import pivm.engine.procedures.kit.KitFolder;
import pivm.gitops.agent.AgentState;
import pivm.gitops.agent.FollowedManifests;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;
import pivm.proxmox.ProxmoxException;

/** The scheduled jobs. Their schedules come from the settings and the manifests. */
public final class Jobs {
  private final Settings settings;
  private final Path tree;
  private final Map<SettingKey, String> committed;

  /**
   * @param tree the folder of manifests
   * @param committed the schedules that go before the folder's, by unit
   */
  public Jobs(Settings settings, Path tree, Map<SettingKey, String> committed) {
    this.settings = settings;
    this.tree = tree;
    this.committed = committed;
  }

  /**
   * Returns the scheduled jobs for a machine on which PIVM is installed or is about to be
   * installed.
   *
   * @throws PivmException if a schedule is invalid
   */
  public static List<ScheduledJob> of(CommandCall call, InstallLayout layout) throws IOException {
    var jobs = new Jobs(call.settings(), layout.at(layout.install()), committed(call));
    List<ScheduledJob> all = jobs.all();
    List<KitDestination> destinations = KitCommands.allDestinations(call);
    // Without a destination, the job would fail every hour.
    if (!destinations.isEmpty()) {
      all.add(jobs.kit(destinations));
    }
    return all;
  }

  /** Returns the jobs as they are installed, as far as manifests decide their schedules. */
  static Jobs installed(CommandCall call, InstallLayout layout) {
    return new Jobs(call.settings(), layout.at(layout.install()), calendars(call));
  }

  /** A cluster that follows git has the schedules of its applied commit. */
  private static Map<SettingKey, String> committed(CommandCall call) throws IOException {
    try {
      ManagedCluster own =
          call.parsed().given("--root") == null
              ? new ManagedClusters(call.workspace()).own()
              : null;
      return own == null || AgentState.of(own.store()).applied() == null
          ? Map.of()
          : JobSchedules.committed(FollowedManifests.of(own).applied().folder());
    } catch (PivmException | ProxmoxException | UncheckedIOException unread) {
      // The folder's may be older than the timers'.
      call.workspace()
          .remark("warning: the applied commit can't be read, so the timers keep their schedules.");
      return calendars(call);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", interrupted);
    }
  }

  private static Map<SettingKey, String> calendars(CommandCall call) {
    var timers = new InstalledTimers(call.workspace());
    Map<SettingKey, String> calendars = new HashMap<>();
    for (JobSchedules.Timer timer : JobSchedules.ALL) {
      String calendar = timers.calendar(timer.unit());
      if (!calendar.isEmpty() && !timers.hasOwnCalendar(timers.name(timer.unit()))) {
        calendars.put(timer.unit(), calendar);
      }
    }
    return calendars;
  }

  private ScheduledJob kit(List<KitDestination> destinations) {
    return new ScheduledJob(
        set(UnitKeys.KIT),
        "renews the recovery kit",
        List.of("kit", "renew", "--quiet"),
        set(KitKeys.SCHEDULE),
        "5min",
        false,
        Confinement.COPIER,
        destinations.stream().filter(KitFolder.class::isInstance).map(Object::toString).toList());
  }

  /**
   * Returns all jobs except the kit's, which also depends on the git agent's settings.
   *
   * @throws PivmException if a schedule is invalid
   */
  public List<ScheduledJob> all() throws IOException {
    List<ScheduledJob> jobs = new ArrayList<>();
    Map<SettingKey, String> schedules = schedules();
    jobs.add(
        job(
            UnitKeys.DRIFT,
            "looks for drift",
            "drift --detailed-exitcode --quiet",
            set(SettingKeys.DRIFT_SCHEDULE),
            "30s",
            Confinement.READER));
    jobs.add(
        job(
            UnitKeys.IAC,
            "applies declared guests, storages, pools and jobs",
            "apply guests " + ClusterCollections.EVERY + " --yes --quiet",
            set(SettingKeys.SCHEDULE),
            "30s",
            Confinement.GUESTS));
    add(
        jobs,
        UnitKeys.ISO,
        "fetches declared images",
        "images sync",
        Objects.requireNonNull(schedules.get(UnitKeys.ISO)),
        Confinement.GUESTS);
    add(
        jobs,
        UnitKeys.HOST_UP,
        "updates hosts",
        "update hosts",
        Objects.requireNonNull(schedules.get(UnitKeys.HOST_UP)),
        Confinement.PACKAGES);
    add(
        jobs,
        UnitKeys.LXC_UP,
        "patches containers",
        // If one container can't be backed up before its update, the others are still updated.
        "update containers --skip-blocked",
        Objects.requireNonNull(schedules.get(UnitKeys.LXC_UP)),
        Confinement.PACKAGES);
    add(
        jobs,
        UnitKeys.VM_UP,
        "patches VMs",
        "update vms --skip-blocked",
        Objects.requireNonNull(schedules.get(UnitKeys.VM_UP)),
        Confinement.PACKAGES);
    add(
        jobs,
        UnitKeys.REHEARSE,
        "rehearses backups",
        "rehearse --share " + settings.integer(RehearsalKeys.SHARE),
        set(RehearsalKeys.SCHEDULE),
        // This job creates bridges, which the sandbox would forbid.
        Confinement.PACKAGES);
    jobs.add(
        job(
            UnitKeys.SCHEDULED,
            "starts approved plans on time",
            "assistant run-scheduled --quiet",
            "*:0/5",
            "0",
            Confinement.PACKAGES));
    return jobs;
  }

  /** Adds a job that makes changes unasked. */
  private void add(
      List<ScheduledJob> jobs,
      SettingKey unit,
      String title,
      String command,
      String calendar,
      Confinement confinement) {

    jobs.add(job(unit, title, command + " --yes --quiet", calendar, "10min", confinement));
  }

  private ScheduledJob job(
      SettingKey unit,
      String title,
      String command,
      String calendar,
      String delay,
      Confinement confinement) {
    return new ScheduledJob(
        set(unit),
        title,
        List.of(command.split(" ")),
        calendar,
        delay,
        confinement != Confinement.READER,
        confinement);
  }

  private String set(SettingKey key) {
    String text = settings.text(key);
    if (text == null) {
      throw new IllegalStateException(key.path() + " has no default");
    }
    return text;
  }

  private Map<SettingKey, String> schedules() throws IOException {
    try {
      return JobSchedules.inForce(settings, tree, committed);
    } catch (IllegalArgumentException wrong) {
      throw new PivmException(
          ExitCode.BAD_MANIFEST, wrong, wrong.getMessage() + ".", "Nothing was changed.");
    }
  }
}
