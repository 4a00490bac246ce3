package pivm.cli.plan;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import pivm.cli.terminal.CommandCall;
import pivm.engine.manager.PreparedPlan;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.engine.model.plan.UndoRemainder;
import pivm.engine.model.settings.GitKeys;
import pivm.engine.report.PrintableText;
import pivm.engine.workspace.Workspace;

/**
 * Prints anything that an undo can't restore, followed by the manifests as they will be after the
 * undo.
 */
final class UndoPrinter {

  /**
   * @param workspace the workspace with the manifests
   */
  static void show(CommandCall call, Workspace workspace, PreparedPlan prepared) {
    if (!prepared.remains().isEmpty()) {
      tell(call, "\nCan't be undone");
      for (UndoRemainder one : prepared.remains()) {
        tell(call, "  x " + one.subject() + ": " + one.what());
        if (!one.way().isEmpty()) {
          tell(call, "      " + one.way());
        }
      }
    }
    if (prepared.editsManifests()) {
      boolean merged = workspace.settings().text(GitKeys.URL) != null;
      tell(call, merged ? "\nProposed in git afterwards" : "\nThe manifest is reverted too");
      SequencedMap<String, TreeSet<Integer>> alike = new LinkedHashMap<>();
      for (EntryEdit edit : prepared.edits()) {
        alike.computeIfAbsent(edit.words(), _ -> new TreeSet<>()).add(edit.vmid());
      }
      alike.forEach(
          (words, vmids) -> tell(call, "  " + String.join(", ", texts(vmids)) + ": " + words));
      prepared.objectEdits().forEach(edit -> tell(call, "  " + PreparedPlan.words(edit)));
    }
  }

  private static List<String> texts(Set<Integer> vmids) {
    return vmids.stream().map(String::valueOf).toList();
  }

  private static void tell(CommandCall call, String line) {
    if (call.output().json()) {
      call.say(PrintableText.text(line));
    } else {
      call.output().line(PrintableText.text(line));
    }
  }

  private UndoPrinter() {}
}
