package pivm.cli.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.Prompt;
import pivm.engine.kinds.keep.ProxmoxChange;
import pivm.engine.report.plan.KeptText;

/** Asks which side is right where both have changed, or nothing tells which one has. */
record ConflictQuestion(CommandCall call) {

  /** The conflicts that aren't in either list stay as they are. */
  record Answers(List<ProxmoxChange> proxmox, List<ProxmoxChange> manifest) {}

  Answers ask(List<ProxmoxChange> conflicts) {
    var answers = new Answers(new ArrayList<>(), new ArrayList<>());
    ask(conflicts, answers);
    return answers;
  }

  private void ask(List<ProxmoxChange> conflicts, Answers answers) {
    call.output()
        .text(
            new KeptText(conflicts, _ -> false, call.output().screen()).sections().stripLeading());
    String typed =
        new Prompt(call)
            .answer(
                "\nKeep what Proxmox has, or revert it to what the manifests say?\nType keep"
                    + (conflicts.size() > 1 ? ", revert or pick" : " or revert")
                    + ", or press Enter to decide later: ");
    call.output().line("");
    switch (Objects.toString(typed, "").toLowerCase(Locale.ROOT)) {
      case "keep", "k" -> answers.proxmox().addAll(conflicts);
      case "revert", "r" -> answers.manifest().addAll(conflicts);
      case "pick", "p" -> conflicts.forEach(one -> ask(List.of(one), answers));
      default -> {}
    }
  }
}
