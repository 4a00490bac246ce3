package pivm.cli.install;

import java.util.List;
import java.util.regex.Pattern;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.Settings;
import pivm.engine.report.TextTable;

/** {@code pivm config}: shows all settings, and reports invalid ones. */
public final class ConfigCommand implements Command {
  /**
   * Shortens a fingerprint to its first and last bytes, which are enough to identify it and fit
   * into the column.
   */
  private static final Pattern FINGERPRINT =
      Pattern.compile(
          "((?:\\p{XDigit}{2}:){4})(?:\\p{XDigit}{2}:){26}(\\p{XDigit}{2}:\\p{XDigit}{2})");

  @Override
  public void declare(CommandOptions options) {
    options.parameters("SECTION", 0, 1, "only settings in this section").connection();
    options.manifest();
  }

  @Override
  public ExitCode run(CommandCall call) {
    List<String> sections = call.parsed().parameters();
    if (!sections.isEmpty() && !SettingKeys.SECTIONS.contains(sections.getFirst())) {
      throw call.parsed()
          .usage(
              "there is no section "
                  + sections.getFirst()
                  + "; the sections are "
                  + String.join(", ", SettingKeys.SECTIONS));
    }
    Settings settings = call.workspace().uncheckedSettings();
    TextTable.Builder table =
        TextTable.of("Setting", "Value", "From", "Environment").spare("Environment");
    for (Settings.Value value : settings.all()) {
      if (sections.isEmpty() || value.key().section().equals(sections.getFirst())) {
        String shown = value.shown();
        table.row(
            value.key().path(),
            call.output().terminal() ? FINGERPRINT.matcher(shown).replaceAll("$1…$2") : shown,
            value.source().label(),
            value.key().variable());
      }
    }
    call.output().table(table.build());
    return findings(call, settings.findings());
  }

  private static ExitCode findings(CommandCall call, List<Finding> findings) {
    for (Finding finding : findings) {
      boolean error = finding.isError();
      if (error || !call.quiet()) {
        call.shell().err().println((error ? "error: " : "warning: ") + finding);
      }
    }
    return findings.stream().anyMatch(Finding::isError) ? ExitCode.WRONG_USAGE : ExitCode.DONE;
  }
}
