package pivm.cli.manifests;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manifests.ManifestEditLock;
import pivm.engine.manifests.ManifestFile;
import pivm.engine.manifests.ManifestSize;
import pivm.engine.manifests.SafeFile;
import pivm.engine.text.ManifestFormatter;

/** {@code pivm fmt}. */
public final class FmtCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options
        .flag(
            "--check " + CommandOptions.DRY_RUN,
            "only check; exit with 1 if a file isn't formatted")
        .manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException {
    call.workspace().requireSetUp();
    return ManifestEditLock.withLock(call.workspace(), () -> format(call));
  }

  private static ExitCode format(CommandCall call) throws IOException {
    boolean check = call.parsed().has("--check");
    int different = 0;
    List<Path> files =
        ManifestFile.all(call.workspace()).stream()
            .flatMap(manifest -> manifest.files().stream())
            .distinct()
            .toList();
    for (Path file : files) {
      String text = SafeFile.read(ManifestSize.checked(call.workspace(), file));
      String formatted = formatted(call, file, text);
      if (!formatted.equals(text)) {
        different++;
        if (!check) {
          SafeFile.replace(file, text, formatted);
        }
        call.output().line((check ? "would change " : "formatted ") + call.shell().relative(file));
      }
    }
    return check && different > 0 ? ExitCode.FAILED : ExitCode.DONE;
  }

  private static String formatted(CommandCall call, Path file, String text) {
    try {
      return ManifestFormatter.format(text);
    } catch (IllegalArgumentException malformed) {
      throw new PivmException(
          ExitCode.BAD_MANIFEST,
          malformed,
          call.shell().relative(file) + ": " + malformed.getMessage());
    }
  }
}
