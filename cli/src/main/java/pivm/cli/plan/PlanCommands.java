package pivm.cli.plan;

import java.util.List;
import java.util.function.Supplier;
import pivm.cli.demo.DemoCommand;
import pivm.cli.manifests.InitCommand;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandEntry;

/** The commands to plan, apply and undo changes. */
public final class PlanCommands {

  public static List<CommandEntry> entries(Supplier<Command> resume) {
    return List.of(
        CommandEntry.of(
            "demo",
            "take a one-minute tour of PIVM on a simulated cluster",
            "In a terminal, the cluster keeps running until you press Ctrl-C, so that you"
                + " can try more commands.",
            DemoCommand::new,
            "pivm demo",
            "shows plans, drift, a rehearsal, a trial on a copy, updates and more",
            "pivm demo --serve",
            "serve the web page, where you can approve changes and watch a run",
            "pivm demo --serve --home-lab",
            "the page of a home lab, with changes to keep or revert"),
        CommandEntry.of(
            "init",
            "create a folder for manifests",
            "Creates missing files and overwrites nothing.",
            InitCommand::new,
            "pivm init infra",
            "in the new folder infra",
            "pivm init --import",
            "in the current folder, with all guests of the cluster"),
        CommandEntry.of(
            "plan",
            "show what apply would change",
            "Changes nothing.",
            PlanCommand::new,
            "pivm plan",
            "everything in this folder's manifests",
            "pivm plan --detailed-exitcode --json",
            "for scripts: exit with 2 if there are differences",
            "pivm plan --commands --save plan.json",
            "show the equivalent commands and save the plan for pivm apply plan.json",
            "pivm plan --html plan.html",
            "write the plan as a web page that you can share"),
        CommandEntry.of(
            "apply",
            "apply the manifests, within the safety rails",
            "Shows the plan and asks for confirmation before applying it. What a safety rail blocks is left out, and the rest only runs with your consent or --yes. To destroy"
                + " a guest, you have to type its name. The nodes' networks are included at a terminal without --yes, or if you name them.",
            ApplyCommand::new,
            "pivm apply",
            "make the cluster match the manifests",
            "pivm apply guests --dry-run",
            "show what would be done",
            "pivm apply --confirm 1f2e3d4c",
            "approve a change, using an id that pivm apply printed in the last 15 minutes"),
        CommandEntry.of(
            "approvals",
            "list what waits for approval",
            "",
            ApprovalsCommand::new,
            "pivm approvals",
            "from manifests, commits and assistants"),
        CommandEntry.of(
            "approve",
            "approve a plan so an assistant or timer can apply it",
            "Only a person working in a terminal can approve a plan. Changes to access are applied at once, with your own Proxmox login.",
            ApproveCommand::new,
            "pivm approve 7f3c2a9b01de",
            "show the plan and ask"),
        CommandEntry.of(
            "undo",
            "undo a run, including its manifest changes",
            "An undo is checked by the same safety rails as any other plan. It doesn't overwrite changes that other people made after the run, and it lists anything that can't be undone.",
            UndoCommand::new,
            "pivm undo",
            "undo the last run that changed something",
            "pivm undo 7f3c2a9b01de web-1",
            "undo only the changes that this run made to web-1"),
        CommandEntry.of(
            "resume",
            "finish an interrupted run",
            "Finds out how the run's last steps ended, then does the rest of that run, and nothing else. To end a pause instead, use pivm gitops resume or pivm assistant resume.",
            resume,
            "pivm resume",
            "after a crash"));
  }

  private PlanCommands() {}
}
