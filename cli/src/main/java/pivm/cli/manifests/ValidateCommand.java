package pivm.cli.manifests;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.CommandOutput;
import pivm.engine.ExitCode;
import pivm.engine.connect.NewerKeys;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.create.TemplateNames;
import pivm.engine.manifests.AllManifests;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.report.SameReasons;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.json.Json;

/** {@code pivm validate}: checks manifests without a connection to Proxmox. */
public final class ValidateCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options.manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException {
    call.workspace().requireSetUp();
    AllManifests all = AllManifests.read(call.workspace(), NewerKeys.remembered(call.workspace()));
    var findings = new ArrayList<>(all.findings());
    all.manifests().forEach(one -> findings.addAll(one.read().doubts()));
    if (findings.stream().noneMatch(Finding::isError)) {
      findings.addAll(
          new TemplateNames(
                  all.value(ResourceKinds.GUESTS), all.value(ResourceKinds.IMAGES), Map.of())
              .doubts());
    }
    boolean wrong = findings.stream().anyMatch(Finding::isError);
    CommandOutput output = call.output();
    if (output.json()) {
      Json.Builder form = Json.object().put("valid", !wrong);
      for (AllManifests.Manifest<?> one : all.manifests()) {
        Integer count = one.count();
        if (count != null
            && (!one.file().files().isEmpty() || ResourceKinds.isShipped(one.kind()))) {
          form.put(one.kind().word(), count);
        }
      }
      output.json(form.put("findings", Json.array(findings, this::form)).build());
    } else {
      if (output.terminal()) {
        SameReasons.warnings(findings).forEach(output::line);
      }
      findings.stream()
          .filter(finding -> finding.isError() || !output.terminal())
          .forEach(finding -> output.line(word(finding) + ": " + finding));
      output.line((wrong ? "Not valid: " : "Valid: ") + declared(call, all.manifests()));
      Path folder = call.shell().tree();
      if (folder != null) {
        // Scripts and cron jobs take any remark for a problem.
        if (call.shell().terminal().err()) {
          EditorFiles.noteOutdated(call, folder);
          ManifestTree.noteMissingScripts(call, folder);
        }
      }
    }
    return wrong ? ExitCode.BAD_MANIFEST : ExitCode.DONE;
  }

  /**
   * Describes what is declared, for example {@code 3 guests and 1 image declared in FILE, FILE;
   * networks in FILE}.
   */
  private static String declared(CommandCall call, List<AllManifests.Manifest<?>> manifests) {
    List<String> counts = new ArrayList<>();
    Set<String> files = new LinkedHashSet<>();
    List<String> others = new ArrayList<>();
    List<String> settings = new ArrayList<>();
    for (AllManifests.Manifest<?> one : manifests) {
      List<String> names = one.file().files().stream().map(call.shell()::relative).toList();
      Integer count = one.count();
      if (count != null) {
        if (count > 0 || one.kind().equals(ResourceKinds.GUESTS)) {
          counts.add(CountedNouns.of(count, one.kind().noun()));
          files.addAll(names);
        }
      } else if (!names.isEmpty()) {
        (one.kind().planned() ? others : settings)
            .add(one.kind().plural() + " in " + names.getFirst());
      }
    }
    if (files.isEmpty() && !(others.isEmpty() && settings.isEmpty())) {
      others.addAll(settings);
    } else {
      String all = files.isEmpty() ? "no file" : String.join(", ", files);
      others.addFirst(SpelledNumbers.list(counts) + " declared in " + all);
    }
    return String.join("; ", others);
  }

  private static String word(Finding finding) {
    return finding.isError() ? "error" : "warning";
  }

  private Json.Obj form(Finding finding) {
    return Json.object()
        .put("severity", word(finding))
        .put("file", finding.place().file())
        .put("line", finding.place().line())
        .put("column", finding.place().column())
        .put("subject", finding.subject())
        .put("message", finding.message())
        .build();
  }
}
