package pivm.cli;

import java.util.List;
import java.util.stream.Stream;
import pivm.cli.actions.ActionCommand;
import pivm.cli.assistant.AssistantConnectCommand;
import pivm.cli.assistant.AssistantDisconnectCommand;
import pivm.cli.assistant.AssistantLogCommand;
import pivm.cli.assistant.AssistantPolicyCommand;
import pivm.cli.assistant.AssistantPolicyCommand.Verb;
import pivm.cli.assistant.McpCommand;
import pivm.cli.assistant.RunScheduledCommand;
import pivm.cli.demo.SimCommand;
import pivm.cli.demo.SimFaultCommand;
import pivm.cli.gitops.GitopsCommands;
import pivm.cli.guests.GuestCommands;
import pivm.cli.install.BackupServerLoginCommand;
import pivm.cli.install.BackupServerLogoutCommand;
import pivm.cli.install.ConfigCommand;
import pivm.cli.install.ConfigSetCommand;
import pivm.cli.install.DoctorCommand;
import pivm.cli.install.LoginCommand;
import pivm.cli.install.LogoutCommand;
import pivm.cli.install.NotifyCommand;
import pivm.cli.install.SetupCommand;
import pivm.cli.install.StoreCopyCommand;
import pivm.cli.install.TokenIssueCommand;
import pivm.cli.install.UninstallCommand;
import pivm.cli.install.VersionCommand;
import pivm.cli.kit.KitCommands;
import pivm.cli.manifests.ManifestCommands;
import pivm.cli.nodes.ImageCommands;
import pivm.cli.nodes.InspectionCommands;
import pivm.cli.nodes.NetworkCommands;
import pivm.cli.nodes.PowerCommands;
import pivm.cli.nodes.UpdateCommands;
import pivm.cli.objects.FirewallCommands;
import pivm.cli.objects.ObjectCommands;
import pivm.cli.plan.PlanCommands;
import pivm.cli.plan.ResumeCommand;
import pivm.cli.rebuild.RebuildCommand;
import pivm.cli.rebuild.RebuildFlow;
import pivm.cli.terminal.CommandEntry;
import pivm.engine.model.action.Action;

/** Defines the commands with their summaries and examples. */
final class Commands {

  /** The sections, in the order of the help. */
  static List<CommandCatalogue.Section> sections() {

    return List.of(
        new CommandCatalogue.Section(
            "Plan and apply",
            () -> PlanCommands.entries(() -> RebuildFlow.before(new ResumeCommand()))),
        new CommandCatalogue.Section("Status and history", InspectionCommands::entries),
        new CommandCatalogue.Section("Guests", GuestCommands::entries),
        new CommandCatalogue.Section(
            "Updates",
            () ->
                both(
                    UpdateCommands.entries(),
                    ActionCommand.entries(action -> action.target() == Action.Target.NODE))),
        new CommandCatalogue.Section(
            "Datacenter",
            () -> both(ObjectCommands.collections(), List.of(TokenIssueCommand.entry()))),
        new CommandCatalogue.Section("Firewall", FirewallCommands::entries),
        new CommandCatalogue.Section(
            "Node networks", () -> both(ObjectCommands.networks(), NetworkCommands.entries())),
        new CommandCatalogue.Section(
            "Images", () -> both(ImageCommands.entries(), ObjectCommands.images())),
        new CommandCatalogue.Section(
            "Power cuts", () -> both(PowerCommands.entries(), List.of(RebuildCommand.entry()))),
        new CommandCatalogue.Section("Recovery kit", KitCommands::entries),
        new CommandCatalogue.Section("Manifests", ManifestCommands::entries),
        new CommandCatalogue.Section("Git", GitopsCommands::entries),
        new CommandCatalogue.Section("AI assistants", Commands::assistants),
        new CommandCatalogue.Section(
            "Installation and testing", () -> both(checking(), List.of(StoreCopyCommand.entry()))));
  }

  private static List<CommandEntry> both(List<CommandEntry> some, List<CommandEntry> more) {
    return Stream.concat(some.stream(), more.stream()).toList();
  }

  private static List<CommandEntry> assistants() {
    return List.of(
        CommandEntry.of(
            "assistant connect",
            "let Gemini CLI, Claude Code or VS Code work with this cluster",
            "Writes the client's settings to this folder. Assistants can read the cluster's state and plan changes; a person must approve each plan.",
            AssistantConnectCommand::new,
            "pivm assistant connect gemini",
            "then ask Gemini CLI: Spin up a new web server LXC.",
            "pivm assistant connect claude --dry-run",
            "see the settings first"),
        CommandEntry.of(
            "assistant disconnect",
            "revoke the token that a client uses for pivm serve",
            "",
            AssistantDisconnectCommand::new,
            "pivm assistant disconnect gemini",
            "Gemini CLI can no longer connect"),
        CommandEntry.of(
            "assistant allow",
            "set the assistants' mode: observe, propose, operate",
            "Once an assistant has read untrusted text, all its plans need approval until you run this command again to set the mode.",
            () -> new AssistantPolicyCommand(Verb.ALLOW),
            "pivm assistant allow operate",
            "let assistants apply changes that need no approval",
            "pivm assistant allow --pool test --per-hour 5",
            "limit assistants to the guests in this pool and to five plans an hour"),
        CommandEntry.of(
            "assistant log",
            "list assistants' requests and PIVM's responses",
            "To see the changes that assistants made, run pivm history --by assistant.",
            AssistantLogCommand::new,
            "pivm assistant log --client gemini",
            "the latest requests from Gemini CLI"),
        CommandEntry.of(
            "assistant run-scheduled",
            "run approved plans whose start time has come",
            "The timer pivm-scheduled and pivm serve do this automatically. To list the plans: pivm approve.",
            RunScheduledCommand::new,
            "pivm assistant run-scheduled",
            "from cron, on a machine without PIVM's timers"),
        CommandEntry.of(
            "assistant stop",
            "emergency stop for assistants",
            "Assistants remain stopped, even if PIVM is restarted, until a person runs pivm assistant resume.",
            () -> new AssistantPolicyCommand(Verb.STOP),
            "pivm assistant stop",
            "assistants can't start any plan"),
        CommandEntry.of(
            "assistant resume",
            "lift the emergency stop",
            "",
            () -> new AssistantPolicyCommand(Verb.RESUME),
            "pivm assistant resume",
            "assistants can continue"),
        CommandEntry.of(
            "mcp",
            "run the MCP server; AI clients start it automatically",
            "Speaks the Model Context Protocol over standard input and output.",
            McpCommand::new,
            "pivm mcp",
            "started by a client"));
  }

  private static List<CommandEntry> checking() {
    return List.of(
        LoginCommand.entry(),
        LogoutCommand.entry(),
        BackupServerLoginCommand.entry(),
        BackupServerLogoutCommand.entry(),
        CommandEntry.of(
            "config",
            "show settings, and where each value comes from",
            "Command-line options take precedence, followed by the environment, variables.json and the defaults."
                + " Secrets are hidden.",
            ConfigCommand::new,
            "pivm config",
            "all settings",
            "pivm config rails",
            "only the settings in one section",
            "pivm config --json",
            "for a program"),
        ConfigSetCommand.entry(),
        CommandEntry.of(
            "notify",
            "test the notifications",
            "Timers and the git agent send notifications by mail, webhook or ntfy. Configure these in the notifications section of variables.json.",
            NotifyCommand::new,
            "pivm notify",
            "send a test notification"),
        CommandEntry.of(
            "doctor",
            "check manifests, state folder, connection and privileges",
            "Exits with 1 if there is a problem.",
            DoctorCommand::new,
            "pivm doctor",
            "one line per check"),
        CommandEntry.of(
            "setup",
            "install timers, user and token on this machine",
            "Creates the manifests folder and the timers. On a node, it also creates a user, role and token for PIVM. You can run it again at any time; it doesn't overwrite your"
                + " changes.",
            SetupCommand::new,
            "pivm setup --dry-run",
            "show what would be done",
            "pivm setup",
            "install",
            "pivm setup --enable-timers",
            "also enable the timers that apply changes",
            "pivm setup --token-only --endpoint https://pve-1:8006",
            "create a read-only and a read-write API token, from any machine"),
        CommandEntry.of(
            "uninstall",
            "remove what setup installed",
            "Manifests and history are kept unless you add --purge, which asks for confirmation and then deletes them.",
            UninstallCommand::new,
            "pivm uninstall",
            "timers, user, role, token",
            "pivm uninstall --purge",
            "everything"),
        CommandEntry.of(
            "completion",
            "print shell completion for bash or zsh",
            "",
            CompletionCommand::new,
            "source <(pivm completion bash)",
            "enable Tab completion of commands and options in the current shell"),
        CommandEntry.of(
            "sim",
            "simulate a cluster with the Proxmox VE API",
            "The simulated cluster runs until you stop it, and doesn't keep any changes.",
            SimCommand::new,
            "pivm sim",
            "three nodes and 40 guests on port 8006 of this machine",
            "pivm sim --shape zfs",
            "two ZFS nodes with replication, a QDevice and months of backups",
            "pivm sim --listen 127.0.0.1:0 --nodes 8 --guests 1000 --json",
            "for tests: use a free port and print one line of JSON when ready"),
        CommandEntry.of(
            "sim fault",
            "inject faults into a simulated cluster",
            "Set PIVM_ENDPOINT, PIVM_TOKEN and PIVM_FINGERPRINT as printed by pivm sim.",
            SimFaultCommand::new,
            "pivm sim fault node-off pve-2 --for 120",
            "the node loses power for two minutes",
            "pivm sim fault lock 104",
            "the guest is locked until you end the fault",
            "pivm sim fault",
            "list current faults with their numbers",
            "pivm sim fault end",
            "end all faults"),
        CommandEntry.of(
            "version",
            "show the version",
            "",
            VersionCommand::new,
            "pivm version",
            "versions of PIVM and Java"));
  }

  private Commands() {}
}
