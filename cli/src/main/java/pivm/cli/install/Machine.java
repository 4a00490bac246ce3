package pivm.cli.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.NodeAccess;
import pivm.engine.manifests.StateFolder;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.Settings;
import pivm.engine.procedures.install.InstallLayout;
import pivm.engine.procedures.install.ServiceManager;
import pivm.engine.procedures.install.SetupRecord;
import pivm.engine.procedures.install.Systemd;
import pivm.engine.procedures.install.TimerMove;
import pivm.engine.store.secret.ThisUser;
import pivm.proxmox.Proxmox;
import pivm.proxmox.command.CommandProxmox;
import pivm.proxmox.command.CommandRunner;

/**
 * The machine on which PIVM is installed or uninstalled.
 *
 * @param node null if this is not a Proxmox VE node
 */
public record Machine(
    InstallLayout layout, SetupRecord setupRecord, Systemd systemd, @Nullable NodeAccess node) {

  public static void declare(CommandOptions options) {
    options
        .value(
            "--dir", "DIR", "the manifests folder (default: " + InstallLayout.USUAL_INSTALL + ")")
        .value("--root", "DIR", "work on the offline system in DIR")
        .flag("--dry-run", "only show what would be done")
        .flag("-y --yes", "don't ask; required without a terminal")
        .connection();
  }

  /**
   * @throws PivmException if the user is not root, or PIVM is not installed
   */
  public static Machine of(CommandCall call) throws IOException {
    if (root(call) == null) {
      check(call);
    }
    return unchecked(call);
  }

  /** Returns the machine for read-only use, which doesn't require root. */
  public static Machine unchecked(CommandCall call) throws IOException {
    return withoutRecord(call).withRecord();
  }

  /** Reads what set-up has made here. */
  Machine withRecord() throws IOException {
    return new Machine(layout, SetupRecord.in(layout.stateFolder()), systemd, node);
  }

  /** Like {@link #unchecked}, but an edited file looks like an outdated one. */
  static Machine withoutRecord(CommandCall call) {
    String root = root(call);
    Settings settings = call.settings();
    String state = settings.text(SettingKeys.STATE_DIR);
    var layout =
        new InstallLayout(
            root == null ? Path.of("/") : call.shell().directory().resolve(root),
            install(call),
            state == null ? InstallLayout.USUAL_STATE : state,
            text(settings, SettingKeys.LOG_FILE, InstallLayout.USUAL_LOG));
    CommandRunner commands = CommandRunner.local(null);
    return new Machine(
        layout,
        SetupRecord.unwritten(),
        root == null ? ServiceManager.here(commands) : Systemd.none(),
        node(call, root));
  }

  /** Returns this machine with another manifest folder. */
  Machine in(String folder) {
    return new Machine(
        new InstallLayout(layout.root(), folder, layout.state(), layout.log()),
        setupRecord,
        systemd,
        node);
  }

  /**
   * Stops a timer that is about to get another schedule, so that it doesn't fire before its next
   * scheduled time.
   */
  void pause(String timer) throws IOException {
    systemd.stop(timer);
    Files.deleteIfExists(TimerMove.stamp(layout, timer));
  }

  /**
   * Returns true if {@code pivm setup} has been run on this machine and the user can read the setup
   * record.
   */
  public static boolean isSetUp(CommandCall call) {
    return Files.isReadable(StateFolder.of(call.workspace()).resolve(SetupRecord.FILE));
  }

  /** Returns the root folder of an offline system; null if the target is the running system. */
  static @Nullable String root(CommandCall call) {
    String named = call.parsed().given("--root");
    String root = named != null ? named : call.shell().environment().get(InstallLayout.ROOT);
    return root == null || root.isEmpty() ? null : root;
  }

  private static void check(CommandCall call) {
    if (!ThisUser.isRoot()) {
      throw new PivmException(
          ExitCode.NOT_PERMITTED,
          "pivm "
              + call.parsed().command()
              + " requires root, because it changes /etc and Proxmox VE users.",
          "As root: pivm " + call.parsed().command());
    }
    boolean dryRun = call.parsed().has("--dry-run");
    if (!dryRun && !Files.isExecutable(Path.of(InstallLayout.PROGRAM))) {
      throw new PivmException(
          ExitCode.FAILED,
          "PIVM is not installed: "
              + InstallLayout.PROGRAM
              + ", which the timers run, doesn't exist.",
          "Run setup.sh, which installs the package and then sets up PIVM.");
    }
  }

  private static String install(CommandCall call) {
    String named = call.parsed().given("--dir");
    if (named == null) {
      named = call.settings().text(SettingKeys.INSTALL_DIR);
    }
    if (named == null) {
      Path home = call.shell().home();
      boolean installed = !home.equals(call.shell().shipped());
      named = installed ? home.toString() : InstallLayout.USUAL_INSTALL;
    }
    String fault = SettingKeys.LOG_FILE.value().fault(named);
    if (fault != null) {
      throw call.parsed().usage("the manifest folder is " + named + "; " + fault);
    }
    return named;
  }

  public static String text(
      Settings settings, pivm.engine.model.settings.SettingKey key, String otherwise) {
    String text = settings.text(key);
    return text == null ? otherwise : text;
  }

  /**
   * With {@code --root}, don't use the node that this command runs on; only use a node that the
   * user has named explicitly.
   */
  private static @Nullable NodeAccess node(CommandCall call, @Nullable String root) {
    String pmxcfs = call.settings().text(SettingKeys.PMXCFS);
    if (pmxcfs != null) {
      Path folder = call.shell().directory().resolve(pmxcfs);
      return NodeAccess.at(folder, call.shell().environment());
    }
    return root == null ? NodeAccess.here() : null;
  }

  /** Returns a connection to Proxmox as root; null if this machine isn't a node. */
  @Nullable
  public Proxmox proxmox() {
    return node == null ? null : new CommandProxmox(node.runner(), node.node());
  }
}
