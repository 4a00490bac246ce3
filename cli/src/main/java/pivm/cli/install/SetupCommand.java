package pivm.cli.install;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.cli.CommandLineInterface;
import pivm.cli.manifests.EditorFiles;
import pivm.cli.manifests.ManifestTree;
import pivm.cli.manifests.StorageQuestion;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.PersonalLogin;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manifests.Checkout;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.orders.UnsentHolds;
import pivm.engine.procedures.install.FilePart;
import pivm.engine.procedures.install.InstallLayout;
import pivm.engine.procedures.install.InstallPart;
import pivm.engine.procedures.install.PartInstaller;
import pivm.engine.procedures.install.PartInstaller.Action;
import pivm.engine.procedures.install.PartInstaller.Intent;
import pivm.engine.procedures.install.ScheduledJob;
import pivm.engine.procedures.install.TimerPart;
import pivm.engine.report.TextTable;
import pivm.engine.store.FileStore;
import pivm.engine.store.Store;
import pivm.proxmox.ProxmoxException;

/** {@code pivm setup}: installs PIVM on this machine. It is safe to run more than once. */
public final class SetupCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options
        .value(
            "--storage",
            "ID",
            "storage for the disks of new guests (defaults.storage in the manifest)")
        .value("--repo", "URL", "clone the manifests from this git repository")
        .value("--user", "USER", "Proxmox user for PIVM (default: pivm@pve)")
        .value("--role", "ROLE", "role for PIVM (default: PIVM)")
        .value(
            "--token-name",
            "NAME",
            "name of the token (default: pivm- followed by the node's name)")
        .values(
            "--also", "PRIVILEGE", "add a privilege to the role; pivm doctor lists missing ones")
        .flag("--new-token", "replace the token; the old one stops working")
        .flag("--no-proxmox", "don't create a user, role and token")
        .value(
            "--serve", "HOST:PORT", "also serve the web page at this address, such as 0.0.0.0:8008")
        .flag("--enable-timers", "enable the timers that make changes")
        .flag(
            UpdateRestarts.OPTION,
            "let updates restart containers and reboot nodes if the new packages need that")
        .flag("--upgrade", "only update the units that an earlier version installed")
        .flag(
            "--token-only",
            "only log in and create two API tokens: one read-only and one read-write");
    options.value(
        SshSetup.OPTION,
        "USER@HOST",
        "only let this machine work as root on the nodes, over ssh to one of them");
    PersonalLogin.declare(options);
    Machine.declare(options);
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    if (call.parsed().has(SshSetup.OPTION)) {
      return SshSetup.run(call);
    }
    if (call.parsed().has("--token-only")) {
      return TokenSetup.run(call);
    }
    if (call.parsed().has("--serve")) {
      Actors.needPerson(call, "serve a web page that lets users make changes to the cluster");
    }
    if (call.parsed().has("--enable-timers")) {
      Actors.needPerson(call, "enable timers that apply the manifests");
    }
    if (call.parsed().has(UpdateRestarts.OPTION)) {
      Actors.needPerson(call, "let updates reboot nodes");
    }
    Machine machine = Machine.of(call);
    InstallLayout layout = machine.layout();
    // The timers run these files as root.
    call.workspace().trusted(layout.at(layout.install()));
    List<ScheduledJob> jobs = Jobs.of(call, layout);
    var parts = new SetupParts(call, machine, jobs);
    if (call.parsed().has("--upgrade")) {
      if (!call.parsed().has("--dry-run")) {
        shareHolds(call, layout.at(layout.install()));
      }
      return upgrade(call, machine, parts);
    }
    List<InstallPart> wanted = new ArrayList<>(parts.all(storage(call, layout)));
    if (call.parsed().has("--enable-timers")) {
      wanted.addAll(parts.changingTimers());
    }
    var installer = new PartInstaller(machine.setupRecord());
    var replaced = new ReplacedTimers(layout, call.settings());
    List<Intent> plan = installer.plan(wanted).stream().map(replaced::explained).toList();
    show(call, plan);
    notes(call, machine);
    if (call.parsed().has("--dry-run")) {
      call.printProgress("\nNothing was changed. The list above shows what pivm setup would do.");
      return ExitCode.DONE;
    }
    var prompt = new Prompt(call);
    if (plan.stream().noneMatch(SetupCommand::matters)) {
      call.printProgress("\nEverything is already set up.");
    } else if (!prompt.confirmPlan("Do this?")) {
      return ExitCode.UNCONFIRMED;
    }
    Path folder = layout.at(layout.install());
    boolean beginsEmpty = ManifestTree.isNew(folder) && parts.repository() == null;
    try (var _ = new FileStore(layout.stateFolder()).lock("setup")) {
      carryOut(call, machine, installer, plan);
      Workspace manifests = call.workspace().at(folder, Map.of("--manifest", folder.toString()));
      if (beginsEmpty && Machine.root(call) == null) {
        new Checkout(manifests).markNew();
      }
      start(machine, parts.timers());
      timers(call, machine, installer, parts, new UpdateRestarts(manifests, jobs));
    } catch (Store.Busy busy) {
      throw new PivmException(ExitCode.FAILED, busy, String.valueOf(busy.getMessage()));
    }
    call.printProgress("\nNext: pivm doctor");
    return ExitCode.DONE;
  }

  /** Updates the installation after a package upgrade. */
  private static ExitCode upgrade(CommandCall call, Machine machine, SetupParts parts)
      throws IOException {
    var installer = new PartInstaller(machine.setupRecord());
    List<Intent> all = installer.plan(parts.written());
    noteNewTimers(call, all);
    EditorFiles.noteOutdated(call, machine.layout().at(machine.layout().install()));
    List<Intent> plan = all.stream().filter(intent -> intent.action() == Action.CHANGE).toList();
    if (plan.isEmpty()) {
      return ExitCode.DONE;
    }
    show(call, plan);
    if (call.parsed().has("--dry-run")) {
      return ExitCode.DONE;
    }
    if (!new Prompt(call).confirmPlan("Do this?")) {
      return ExitCode.UNCONFIRMED;
    }
    carryOut(call, machine, installer, plan);
    machine.systemd().reload();
    return ExitCode.DONE;
  }

  /** Holds only bind other machines once they are in the cluster's pools. */
  private static void shareHolds(CommandCall call, Path folder) throws InterruptedException {
    Workspace manifests = call.workspace().at(folder, Map.of("--manifest", folder.toString()));
    try {
      UnsentHolds.send(manifests, call.caller());
    } catch (PivmException | ProxmoxException | UncheckedIOException away) {
      call.printReason(
          "warning: this machine's holds may not bind others until it next runs pivm apply: "
              + away.getMessage());
    }
  }

  private static void noteNewTimers(CommandCall call, List<Intent> plan) {
    List<String> timers =
        plan.stream()
            .filter(intent -> intent.action() == Action.MAKE)
            .map(intent -> intent.part().name())
            .filter(path -> path.endsWith(".timer"))
            .map(path -> path.substring(path.lastIndexOf('/') + 1))
            .toList();
    if (!timers.isEmpty()) {
      call.printProgress(
          "note: this version has timers that aren't installed: "
              + String.join(", ", timers)
              + ". To add them: pivm setup");
    }
  }

  private static boolean matters(Intent intent) {
    return intent.changes() || intent.action() == Action.CLAIM;
  }

  /** A default storage has to be chosen only when a new manifest is created. */
  private static @Nullable String storage(CommandCall call, InstallLayout layout)
      throws InterruptedException {
    boolean hasManifest = Files.exists(layout.at(layout.install() + "/" + ManifestTree.GUESTS));
    boolean asks = !hasManifest && !call.parsed().has("--dry-run");
    return asks ? new StorageQuestion(call).answer() : call.parsed().text("--storage");
  }

  public static void show(CommandCall call, List<Intent> plan) {
    TextTable.Builder table = TextTable.of("Step", "What", "Name", "Detail");
    for (Intent intent : plan) {
      if (intent.action() != Action.NOTHING || call.output().json()) {
        table.row(
            word(intent.action()), intent.part().type(), intent.part().name(), intent.words());
      }
    }
    call.output().table(table.build());
  }

  private static String word(Action action) {
    return switch (action) {
      case MAKE -> "make";
      case CHANGE -> "change";
      case CLAIM -> "note";
      case NOTHING -> "there";
      case LEAVE -> "leave";
    };
  }

  private static void notes(CommandCall call, Machine machine) {
    if (machine.node() == null
        && !call.parsed().has("--no-proxmox")
        && call.settings().text(SettingKeys.ENDPOINT) == null) {
      call.printProgress(
          "\nnote: this is not a Proxmox VE node, and timers don't use your login. Create a token with pivm setup --token-only, and configure the cluster in the proxmox section of "
              + machine.layout().install()
              + "/variables.json");
    }
  }

  /**
   * The timers whose units change stand still meanwhile, and those that ran go on even if a step
   * fails.
   */
  private static void carryOut(
      CommandCall call, Machine machine, PartInstaller installer, List<Intent> plan)
      throws IOException {
    List<String> paused = new ArrayList<>();
    try {
      for (Intent intent : plan) {
        String name = intent.part().name().replaceFirst(".*/", "");
        if (intent.changes() && intent.part() instanceof FilePart && name.endsWith(".timer")) {
          if (machine.systemd().isActive(name)) {
            paused.add(name);
          }
          machine.pause(name);
        }
      }
      carryOut(call, installer, plan);
    } finally {
      if (!paused.isEmpty()) {
        machine.systemd().reload();
      }
      for (String timer : paused) {
        machine.systemd().start(timer);
      }
    }
  }

  private static void carryOut(CommandCall call, PartInstaller installer, List<Intent> plan)
      throws IOException {
    try {
      installer.carryOut(
          plan,
          done -> {
            String description = done.part().type() + " " + done.part().name();
            call.printProgress("✓ " + word(done.action()) + " " + description);
          });
    } catch (FileSystemException file) {
      throw file;
    } catch (IOException failed) {
      throw new PivmException(
          ExitCode.FAILED,
          failed,
          failed.getMessage() + ".",
          "The completed steps were recorded. Run the same command to continue, or run pivm uninstall to undo those steps.");
    }
  }

  /** Also starts any timers that were enabled but not started because set-up was interrupted. */
  private static void start(Machine machine, List<TimerPart> timers) throws IOException {
    machine.systemd().reload();
    for (TimerPart timer : timers) {
      if (timer.isOn()) {
        machine.systemd().start(timer.name());
      }
    }
  }

  private static void timers(
      CommandCall call,
      Machine machine,
      PartInstaller installer,
      SetupParts parts,
      UpdateRestarts restarts)
      throws IOException {
    if (call.parsed().has(UpdateRestarts.OPTION)) {
      restarts.allow();
    }
    List<TimerPart> off = parts.changingTimers().stream().filter(timer -> !timer.isOn()).toList();
    String names = String.join(", ", off.stream().map(TimerPart::name).toList());
    String typed =
        off.isEmpty() || call.parsed().has("--yes")
            ? null
            : question(call, machine, names, restarts);
    boolean reboots = restarts.isAllowedBy(typed);
    if (reboots) {
      restarts.allow();
    }
    if (reboots || Prompt.isYes(typed)) {
      carryOut(call, installer, installer.plan(off));
      start(machine, off);
    } else if (!off.isEmpty()) {
      call.printProgress(
          "\nTimers that make changes remain disabled: "
              + names
              + ".\nCheck pivm plan first. Then run pivm setup --enable-timers, or systemctl"
              + " enable --now for individual timers.");
    }
    if (reboots
        || call.parsed().has("--enable-timers")
        || call.parsed().has(UpdateRestarts.OPTION)) {
      call.printProgress("\n" + restarts.text());
    }
  }

  /** Shows the plan first, then asks whether to enable the timers. */
  private static @Nullable String question(
      CommandCall call, Machine machine, String names, UpdateRestarts restarts) {
    var prompt = new Prompt(call);
    if (!prompt.present()) {
      return null;
    }
    var installShell = call.shell().in(machine.layout().at(machine.layout().install()));
    ExitCode shown = new CommandLineInterface(installShell).run("plan");
    return shown == ExitCode.DONE
        ? prompt.answer(
            "\nEnable the timers that apply this plan and install updates ("
                + names
                + ")?\n"
                + restarts.choices())
        : null;
  }
}
