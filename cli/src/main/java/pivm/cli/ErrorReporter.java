package pivm.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandEnvironment;
import pivm.cli.terminal.ProxmoxFailure;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manifests.SafeFile;
import pivm.engine.report.PrintableText;
import pivm.engine.report.ScreenStyle;
import pivm.engine.report.WrappedText;
import pivm.engine.store.FileFailure;
import pivm.proxmox.ProxmoxException;

/** Prints errors for the user. Shows a stack trace only with {@code --debug}. */
record ErrorReporter(CommandEnvironment shell, boolean debug) {

  ExitCode report(Throwable thrown) {
    PivmException failure = explain(thrown);
    var style = ScreenStyle.of(shell.terminal().err() && shell.terminal().colour());
    shell.out().flush();
    boolean first = true;
    List<String> lines = new ArrayList<>(failure.lines());
    if (thrown instanceof FileSystemException file && isBorrowed(file.getFile())) {
      lines.add("To work in a manifest folder of your own: pivm init infra && cd infra");
    }
    for (String messageLine : lines) {
      String line = (first ? "error: " : "") + PrintableText.text(messageLine);
      if (shell.terminal().err()) {
        line = WrappedText.fit(line, shell.terminal().width());
      }
      shell.err().println(first ? style.bad("error") + line.substring("error".length()) : line);
      first = false;
    }
    if (debug) {
      var trace = new StringWriter();
      thrown.printStackTrace(new PrintWriter(trace));
      shell.err().print(trace);
    }
    return failure.exit();
  }

  /** True for a file of the installation that was used because there is no manifest folder here. */
  private boolean isBorrowed(@Nullable String file) {
    return file != null
        && !shell.home().equals(shell.shipped())
        && shell.tree() == null
        && Path.of(file).startsWith(shell.home());
  }

  /** Converts any failure to a message for the user, with its exit code. */
  static PivmException explain(Throwable thrown) {
    return switch (thrown) {
      case PivmException known -> known;
      case ProxmoxException proxmox -> ProxmoxFailure.of(proxmox);
      case FileSystemException file -> ofFile(file);
      case UncheckedIOException file when file.getCause() instanceof FileFailure cause ->
          ofFile(cause);
      case UncheckedIOException file when file.getCause() instanceof FileSystemException cause ->
          new PivmException(
              ExitCode.FAILED,
              file,
              file.getMessage() + " (" + cause.getFile() + ": " + SafeFile.why(cause) + ").",
              "Records are stored in setup.STATE_DIR (or PIVM_SETUP_STATE_DIR): use a"
                  + " writable folder with free space.");
      case UncheckedIOException file ->
          new PivmException(ExitCode.FAILED, file, file.getMessage() + ".");
      case IOException failed ->
          new PivmException(
              ExitCode.FAILED,
              failed,
              "Reading or writing failed: " + SafeFile.why(failed) + ".",
              "To see where, run this command with --debug.");
      default ->
          new PivmException(
              ExitCode.FAILED,
              thrown,
              "This is a bug in PIVM: " + thrown,
              "Please report it, and include the output of this command run with --debug.");
    };
  }

  private static PivmException ofFile(FileSystemException file) {
    return new PivmException(
        ExitCode.FAILED, file, file.getFile() + ": " + SafeFile.why(file) + ".");
  }
}
