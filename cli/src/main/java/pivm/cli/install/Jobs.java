package pivm.cli.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.cli.CommandCatalogue;
import pivm.cli.kit.KitCommands;
import pivm.cli.terminal.CommandCall;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.install.InstallLayout;
import pivm.engine.install.JobSchedules;
import pivm.engine.install.ScheduledJob;
import pivm.engine.install.ScheduledJob.Confinement;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kit.KitDestination;
import pivm.engine.kit.KitFolder;
import pivm.engine.model.settings.KitKeys;
import pivm.engine.model.settings.RehearsalKeys;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.Settings;
import pivm.engine.model.settings.UnitKeys;

/** The scheduled jobs. Their schedules come from the settings and the manifests. */
public final class Jobs {
  private final Settings settings;
  private final Path tree;
  private final Path shipped;
  private final CommandCatalogue catalogue = new CommandCatalogue();

  /**
   * @param tree the folder of manifests
   * @param shipped the default manifests, used for those that don't exist yet
   */
  public Jobs(Settings settings, Path tree, Path shipped) {
    this.settings = settings;
    this.tree = tree;
    this.shipped = shipped;
  }

  /**
   * Returns the scheduled jobs for a machine on which PIVM is installed or is about to be
   * installed.
   *
   * @throws PivmException if a schedule is invalid
   */
  public static List<ScheduledJob> of(CommandCall call, InstallLayout layout) throws IOException {
    var jobs = in(call, layout);
    List<ScheduledJob> all = jobs.all();
    List<KitDestination> destinations = KitCommands.allDestinations(call);
    // Without a destination, the job would fail every hour.
    if (!destinations.isEmpty()) {
      all.add(jobs.kit(destinations));
    }
    return all;
  }

  static Jobs in(CommandCall call, InstallLayout layout) {
    return new Jobs(call.settings(), layout.at(layout.install()), call.shell().shipped());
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
        in(ResourceKinds.IMAGES, "*-*-* 03:00"),
        Confinement.GUESTS);
    add(
        jobs,
        UnitKeys.HOST_UP,
        "updates hosts",
        "update hosts",
        in(ResourceKinds.HOST_UPDATES, "Sun 04:00"),
        Confinement.PACKAGES);
    add(
        jobs,
        UnitKeys.LXC_UP,
        "patches containers",
        // If one container can't be backed up before its update, the others are still updated.
        "update containers --skip-blocked",
        in(ResourceKinds.CONTAINER_UPDATES, "Sun 01:00"),
        Confinement.PACKAGES);
    add(
        jobs,
        UnitKeys.VM_UP,
        "patches VMs",
        "update vms --skip-blocked",
        in(ResourceKinds.CONTAINER_UPDATES, "Sun 01:00"),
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

  /** Adds a job if its command exists in this version. */
  private void add(
      List<ScheduledJob> jobs,
      SettingKey unit,
      String title,
      String command,
      String calendar,
      Confinement confinement) {
    if (catalogue.find(List.of(command.split(" --")[0].split(" "))) != null) {
      jobs.add(job(unit, title, command + " --yes --quiet", calendar, "10min", confinement));
    }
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

  private String in(ResourceKind<?> kind, String usual) throws IOException {
    try {
      return JobSchedules.of(kind.path(), text(kind.path()), usual);
    } catch (IllegalArgumentException wrong) {
      throw new PivmException(
          ExitCode.BAD_MANIFEST, List.of(wrong.getMessage() + ".", "Nothing was changed."), wrong);
    }
  }

  private @Nullable String text(String manifest) throws IOException {
    for (Path folder : List.of(tree, shipped)) {
      Path file = folder.resolve(manifest);
      if (Files.isRegularFile(file)) {
        return Files.readString(file);
      }
    }
    return null;
  }
}
