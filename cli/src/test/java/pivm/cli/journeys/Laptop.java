package pivm.cli.journeys;

import static pivm.proxmox.command.NodeCommand.quoted;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.cli.fixture.Launched;
import pivm.cli.fixture.Launched.Ended;
import pivm.engine.ExitCode;
import pivm.proxmox.TimeSource;

/**
 * The administrator's machine: a new home folder, and a shell in {@code ~/infra} that has {@code
 * pivm} on its path. In commands, {@code $NODE} stands for {@code $PIVM_E2E_NODE}, and so on.
 */
final class Laptop {
  private static final Pattern QUESTION =
      Pattern.compile("(?:Type (?<word>[\\w-]+).*:|(?i:\\[y/n])|(?<password>Password) of .*:) \\z");

  private final Path home;
  private final Path folder;
  private final Path transcript;
  private final Map<String, String> variables = new HashMap<>();

  /**
   * @param transcript the file that gets all commands and their output
   */
  Laptop(Path home, Path transcript) throws IOException {
    this.home = home;
    this.folder = Files.createDirectory(home.resolve("infra"));
    this.transcript = Files.writeString(transcript, "");
    Path programs = Files.createDirectory(home.resolve("bin"));
    Path program = Launched.ROOT.resolve(Variables.optional("PROGRAM", Launched.launcher()));
    Files.writeString(
            programs.resolve("pivm"), "#!/bin/sh\nexec " + quoted(program.toString()) + " \"$@\"\n")
        .toFile()
        .setExecutable(true);
    System.getenv()
        .forEach((name, value) -> {
          if (name.startsWith(Variables.PREFIX)) {
            export(name.substring(Variables.PREFIX.length()), value);
          }
        });
    export("HOME", home.toString());
    // Root's state folder doesn't depend on its home.
    export("PIVM_SETUP_STATE_DIR", home.resolve(".local/state/pivm").toString());
    export("PATH", programs + ":" + System.getenv("PATH"));
    export("SHELL", "/bin/sh");
    export("TERM", "dumb");
  }

  String transcript() throws IOException {
    return Files.readString(transcript);
  }

  void export(String name, String value) {
    variables.put(name, value);
  }

  /** Writes a file in the manifest folder. */
  void write(String file, String text) throws IOException {
    Files.createDirectories(folder.resolve(file).resolveSibling(""));
    Files.writeString(folder.resolve(file), text);
  }

  /** Types a command that must succeed, and returns what the terminal showed. */
  String type(String command) throws Exception {
    return attempt(command).ends(ExitCode.DONE).out();
  }

  /** Types a command at a terminal, and agrees to whatever it asks. */
  Ended attempt(String command) throws Exception {
    try (Running terminal =
        start(command, "script", "-qec", "stty rows 50 cols 200; " + command, "/dev/null")) {
      Set<Integer> answered = new TreeSet<>();
      Await.until(
          "this ends: " + command,
          () -> {
            Matcher question = QUESTION.matcher(terminal.output());
            if (question.find() && answered.add(question.start())) {
              terminal.send(answer(question) + "\n");
            }
            return !terminal.process().isAlive();
          });
      return terminal.ended();
    }
  }

  private static String answer(Matcher question) {
    return question.group("password") != null
        ? Variables.need("PASSWORD")
        : Objects.requireNonNullElse(question.group("word"), "y");
  }

  /** Starts a program without a terminal; the transcript shows it by its title. */
  Running start(String title, String... words) throws IOException {
    Files.writeString(
        transcript,
        "\n" + TimeSource.system().now() + " $ " + title + "\n",
        StandardOpenOption.APPEND);
    Path out = Files.createTempFile(home, "output", "");
    var builder =
        new ProcessBuilder(words)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(out.toFile());
    builder.environment().keySet().removeIf(name -> name.matches("(PIVM|XDG|GIT)_.*"));
    builder.environment().putAll(variables);
    return new Running(builder.start(), out, transcript);
  }
}
