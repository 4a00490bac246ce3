package pivm.cli.terminal;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.manifests.Workspace;

/**
 * The environment of a command.
 *
 * @param directory the working directory
 * @param home PIVM's folder: launcher, shipped manifests and {@code variables.json}; if PIVM is
 *     installed, the manifest folder
 * @param shipped the folder with the shipped manifests
 */
public record CommandEnvironment(
    Path directory,
    Path home,
    Path shipped,
    Map<String, String> environment,
    InputStream in,
    PrintStream out,
    PrintStream err,
    Terminal terminal) {

  /** Filters the output so that escape sequences in it can't control the user's terminal. */
  public CommandEnvironment {
    out =
        CleanStream.of(
            out, terminal.out() && terminal.colour(), !terminal.out() || terminal.unicode());
    err =
        CleanStream.of(
            err, terminal.err() && terminal.colour(), !terminal.err() || terminal.unicode());
  }

  public static CommandEnvironment ofProcess() {
    Map<String, String> environment = System.getenv();
    Path directory = Path.of("").toAbsolutePath();
    Path home = property("pivm.home", directory);
    Terminal terminal =
        Terminal.of(
            System.getProperty("pivm.terminals", ""),
            System.getProperty("pivm.columns", ""),
            environment);
    return new CommandEnvironment(
        directory,
        home,
        property("pivm.shipped", home),
        environment,
        new FileInputStream(FileDescriptor.in),
        stream(new PipedOutput(new FileOutputStream(FileDescriptor.out))),
        stream(new FileOutputStream(FileDescriptor.err)),
        terminal);
  }

  private static Path property(String name, Path otherwise) {
    String path = System.getProperty(name, "");
    return path.isEmpty() ? otherwise : Path.of(path);
  }

  /** Returns the manifest folder that contains the current folder; null if there is none. */
  public @Nullable Path tree() {
    return Workspace.treeAbove(directory);
  }

  /** Returns an environment that discards all output. */
  public CommandEnvironment silent() {
    PrintStream nowhere = stream(OutputStream.nullOutputStream());
    return new CommandEnvironment(
        directory, home, shipped, environment, in, nowhere, nowhere, terminal);
  }

  /** Returns an environment that leaves standard output to somebody else. */
  public CommandEnvironment onStandardError() {
    var screen =
        new Terminal(
            terminal.in(),
            terminal.err(),
            terminal.err(),
            terminal.width(),
            terminal.colour(),
            terminal.unicode(),
            terminal.moves());
    return new CommandEnvironment(directory, home, shipped, environment, in, err, err, screen);
  }

  /** Replaces the working directory. */
  public CommandEnvironment in(Path folder) {
    return new CommandEnvironment(folder, home, shipped, environment, in, out, err, terminal);
  }

  /** Returns the path relative to the current folder, for display. */
  public String relative(Path path) {
    return Workspace.relative(directory, path);
  }

  /** Uses UTF-8 regardless of the locale, because plans contain non-ASCII symbols. */
  public static PrintStream stream(OutputStream to) {
    return new PrintStream(new BufferedOutputStream(to, 1 << 16), true, StandardCharsets.UTF_8);
  }
}
