package pivm.engine.procedures.install;

import java.time.ZoneId;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Generates the systemd units for jobs, and the logrotate configuration for the jobs' log file. */
public final class UnitFiles {
  private static final String HEAD =
      "# Written by pivm setup, which overwrites it each time. Put your own changes into\n"
          + "# a drop-in: systemctl edit ";

  /** The name of the git agent's unit, without suffix. */
  public static final String AGENT = "pivm-gitops";

  /** The name of the web page's unit, without suffix. */
  public static final String PAGE = "pivm-serve";

  /**
   * The folder for the socket that connects the two processes serving the web page. The listening
   * process runs as the user {@code nobody} and needs access to this folder.
   */
  private static final String MEETING = "/run/pivm-serve";

  /**
   * Java exits with 143 after SIGTERM. That is no failure if systemd stops the service, and the
   * service still restarts if somebody else sent the signal.
   */
  private static final String LONG_RUNNING =
      """

      [Service]
      Type=exec
      Restart=on-failure
      RestartSec=30
      SuccessExitStatus=143
      RestartForceExitStatus=143
      """;

  private static final Pattern LISTEN = Pattern.compile("--listen (\\S+)");

  private final InstallLayout layout;
  private final String lock;

  /**
   * @param lock the file that prevents two jobs from running at the same time
   */
  public UnitFiles(InstallLayout layout, String lock) {
    this.layout = layout;
    this.lock = lock;
  }

  /**
   * @param zone null for the machine's own
   */
  public String timer(ScheduledJob job, @Nullable ZoneId zone) {
    return HEAD
        + job.timer()
        + "\n[Unit]\nDescription=PIVM: "
        + job.title()
        + " (schedule)\n\n[Timer]\n"
        + TimerZone.lines(job.calendar(), zone)
        + "\nPersistent=true\nRandomizedDelaySec="
        + job.delay()
        + "\nAccuracySec=1min\n\n[Install]\nWantedBy=timers.target\n";
  }

  public String service(ScheduledJob job) {
    return HEAD
        + job.service()
        + "\n"
        + unit(job)
        + "\n[Service]\nType=oneshot\n"
        + service(job, run(job))
        + confined(job);
  }

  /** Generates the service unit for the git agent. */
  public String agent() {
    var job = longRunning(AGENT, "follows git", List.of("gitops", "run"));
    return HEAD
        + job.service()
        + "\n"
        + unit(job)
        + LONG_RUNNING
        + service(job, InstallLayout.PROGRAM + " gitops run")
        + confined(job)
        + "\n[Install]\nWantedBy=multi-user.target\n";
  }

  /**
   * Generates the service unit for the web page. The page is served with the node's own
   * certificate.
   *
   * @param address the address to listen on, {@code 0.0.0.0:8007}
   * @param writable further folders that the server writes to
   */
  public String page(String address, String... writable) {
    var job = longRunning(PAGE, "shows its page", List.of("serve"), writable);
    return HEAD
        + job.service()
        + "\n"
        + unit(job)
        + LONG_RUNNING
        + "ExecStartPre=+/usr/bin/install -d -m 0711 "
        + MEETING
        + "\nReadWritePaths=-"
        + MEETING
        + "\n"
        + service(job, InstallLayout.PROGRAM + " serve --node-cert --listen " + address)
        + confined(job)
        + "\n[Install]\nWantedBy=multi-user.target\n";
  }

  private static ScheduledJob longRunning(
      String unit, String title, List<String> command, String... writable) {
    return new ScheduledJob(
        unit, title, command, "", "", true, ScheduledJob.Confinement.GUESTS, List.of(writable));
  }

  /** Returns the listening address in the web page's unit; null if there is none. */
  public static @Nullable String address(String unit) {
    Matcher found = LISTEN.matcher(unit);
    return found.find() ? found.group(1) : null;
  }

  private String unit(ScheduledJob job) {
    return "[Unit]\nDescription=PIVM: "
        + job.title()
        + "\nDocumentation=file:/usr/share/doc/pivm/setup.md"
        + "\nConditionFileIsExecutable="
        + InstallLayout.PROGRAM
        + "\nConditionPathIsDirectory="
        + layout.install()
        + "\nWants=network-online.target"
        + "\nAfter=network-online.target pve-cluster.service pveproxy.service"
        + (job.changes() ? " pve-guests.service pivm-cluster-start.service\n" : "\n");
  }

  /**
   * Returns the unit's command. Jobs that change something wait for each other; read-only jobs
   * don't wait. After {@code flock} has acquired the lock, it replaces itself with PIVM in the same
   * process. As a result, stopping the unit signals only PIVM ({@code KillMode}), and the commands
   * that PIVM is waiting for can finish.
   */
  private String run(ScheduledJob job) {
    String command = InstallLayout.PROGRAM + " " + String.join(" ", job.command());
    return job.changes() ? "/usr/bin/flock --no-fork " + lock + " " + command : command;
  }

  private String service(ScheduledJob job, String run) {
    return "ExecStart="
        + run
        + "\nWorkingDirectory="
        + layout.install()
        + "\nEnvironment=PIVM_ACTOR=timer:"
        + job.unit()
        + " PIVM_SETUP_STATE_DIR="
        + layout.state()
        + "\n"
        + folder("StateDirectory", "/var/lib/", layout.state(), "0700")
        + folder("LogsDirectory", "/var/log/", layout.logs(), "0750")
        + folder("RuntimeDirectory", "/run/", parent(lock), "0750")
        + "RuntimeDirectoryPreserve=yes\nStandardOutput=append:"
        + layout.log()
        + "\nStandardError=append:"
        + layout.log()
        + "\nUMask=0027\nKillMode=mixed\nTimeoutStopSec=30min\nNice=5\n"
        + ended(job);
  }

  /**
   * Returns the exit codes that count as success. For the read-only job that checks the cluster,
   * finding differences is a normal result. For a job that applies changes, it is normal that some
   * changes have to wait for a restart, a node or the end of a hold. If something can't be checked,
   * the read-only job reports it.
   */
  private static String ended(ScheduledJob job) {
    return switch (job.confinement()) {
      case READER -> "SuccessExitStatus=2\nTimeoutStartSec=10min\n";
      case GUESTS -> "SuccessExitStatus=5\n";
      case COPIER -> "TimeoutStartSec=50min\n";
      case PACKAGES -> job.command().contains("--skip-blocked") ? "SuccessExitStatus=5\n" : "";
    };
  }

  private static String parent(String path) {
    return path.substring(0, Math.max(1, path.lastIndexOf('/')));
  }

  /**
   * Systemd creates the folder if it is in one of systemd's standard locations; for any other
   * folder, the unit only needs write access.
   */
  private static String folder(String setting, String place, String path, String mode) {
    return path.startsWith(place)
        ? setting + "=" + path.substring(place.length()) + "\n" + setting + "Mode=" + mode + "\n"
        : "ReadWritePaths=" + path + "\n";
  }

  private String confined(ScheduledJob job) {
    String own =
        layout.install()
            + job.writable().stream()
                .map(path -> " \"-" + path + "\"")
                .collect(Collectors.joining());
    List<String> lines =
        switch (job.confinement()) {
          case READER ->
              List.of(
                  "# Runs as root, because only root can read the cluster file system and the token.",
                  "CapabilityBoundingSet=",
                  "NoNewPrivileges=yes",
                  "ProtectSystem=strict",
                  "# Root's ssh key reaches the other nodes, and manifests may refer to files in /root.",
                  "ProtectHome=read-only",
                  "ProtectControlGroups=yes",
                  "PrivateTmp=yes",
                  "PrivateDevices=yes",
                  "RestrictNamespaces=yes",
                  "SystemCallFilter=@system-service",
                  COMMON);
          case COPIER ->
              List.of(
                  "# Runs as root, because only root can read the cluster's secrets.",
                  "CapabilityBoundingSet=CAP_DAC_OVERRIDE",
                  "NoNewPrivileges=yes",
                  "ProtectSystem=strict",
                  "ProtectHome=read-only",
                  "ReadWritePaths=-/etc/pve " + own,
                  "ProtectControlGroups=yes",
                  "PrivateTmp=yes",
                  "RestrictNamespaces=yes",
                  "SystemCallFilter=@system-service",
                  COMMON);
          case GUESTS ->
              List.of(
                  "# Runs as root, because only root may lock the cluster and run commands in containers, which needs",
                  "# capabilities, namespaces and control groups. A command that changes the node itself gets a",
                  "# temporary unit of its own, pivm-command-*.",
                  "NoNewPrivileges=yes",
                  "ProtectSystem=strict",
                  "ProtectHome=read-only",
                  "ReadWritePaths=-/etc/pve -/run/lock -/run/lxc -/run/pve -/var/log/pve " + own,
                  "PrivateTmp=yes",
                  COMMON);
          case PACKAGES ->
              List.of(
                  "# Runs as root without a sandbox, because package installations may need any kind of access,",
                  "# and they would inherit the restrictions of a sandboxed process.");
        };
    return String.join("\n", lines) + "\n";
  }

  private static final String COMMON =
      """
      ProtectKernelTunables=yes
      ProtectKernelModules=yes
      ProtectKernelLogs=yes
      ProtectClock=yes
      ProtectHostname=yes
      RestrictRealtime=yes
      RestrictSUIDSGID=yes
      RestrictAddressFamilies=AF_UNIX AF_INET AF_INET6 AF_NETLINK
      LockPersonality=yes
      SystemCallArchitectures=native\
      """;

  /**
   * Rotates the logs daily and keeps the last seven files. The agent and the web page keep their
   * log file open for months, so the file is copied and truncated instead of renamed.
   */
  public String rotation() {
    return layout.logs()
        + "/*.log {\n"
        + "    daily\n    rotate 7\n    compress\n    delaycompress\n"
        + "    missingok\n    notifempty\n    copytruncate\n}\n";
  }
}
