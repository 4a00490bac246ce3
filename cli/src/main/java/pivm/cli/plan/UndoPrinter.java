package pivm.cli.plan;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import pivm.cli.terminal.CommandCall;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.engine.model.plan.UndoRemainder;
import pivm.engine.model.settings.GitKeys;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.report.PrintableText;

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
      print(call, "\nCan't be undone");
      for (UndoRemainder one : prepared.remains()) {
        print(call, "  x " + one.subject() + ": " + one.what());
        if (!one.way().isEmpty()) {
          print(call, "      " + one.way());
        }
      }
    }
    if (prepared.editsManifests()) {
      boolean merged = workspace.settings().text(GitKeys.URL) != null;
      print(
          call, merged ? "\nProposed in git afterwards" : "\nReverted in the manifest afterwards");
      SequencedMap<String, TreeSet<Integer>> alike = new LinkedHashMap<>();
      for (EntryEdit edit : prepared.shownEdits()) {
        alike.computeIfAbsent(edit.words(), _ -> new TreeSet<>()).add(edit.vmid());
      }
      alike.forEach(
          (words, vmids) -> print(call, "  " + String.join(", ", texts(vmids)) + ": " + words));
      prepared.shownObjectEdits().forEach(words -> print(call, "  " + words));
      prepared.textLines().forEach(line -> print(call, "  " + line.text()));
    }
  }

  private static List<String> texts(Set<Integer> vmids) {
    return vmids.stream().map(String::valueOf).toList();
  }

  private static void print(CommandCall call, String line) {
    if (call.output().json()) {
      call.printProgress(PrintableText.text(line));
    } else {
      call.output().line(PrintableText.text(line));
    }
  }

  private UndoPrinter() {}
}
