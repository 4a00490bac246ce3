package pivm.cli.serve;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import pivm.cli.Main;
import pivm.cli.terminal.CommandEnvironment;
import pivm.cli.terminal.Terminal;

/**
 * A command that a launcher has handed over, in the format that {@code manager.pl} sends.
 *
 * @param build identifies PIVM's program files
 * @param place identifies its root folder and current folder
 * @param mounts identifies its mounted file systems
 * @param java the command line that would start PIVM, with properties and arguments
 */
record ForwardedCommand(
    String build,
    String place,
    String mounts,
    Path directory,
    Map<String, String> environment,
    List<String> java) {
  /**
   * The maximum command size, which exceeds Linux's limit on the arguments of a process
   * (execve(2)).
   */
  private static final int LONGEST = 8 << 20;

  static ForwardedCommand read(InputStream from) throws IOException {
    var in = new DataInputStream(from);
    int length = in.readInt();
    if (length < 0 || length > LONGEST) {
      throw new IOException("no command is that long");
    }
    List<String> parts =
        List.of(new String(in.readNBytes(length), StandardCharsets.UTF_8).split("\0", -1));
    try {
      int variables = Integer.parseInt(parts.get(4));
      var environment = new HashMap<String, String>();
      for (String variable : parts.subList(5, 5 + variables)) {
        int end = variable.indexOf('=');
        environment.put(variable.substring(0, end), variable.substring(end + 1));
      }
      return new ForwardedCommand(
          parts.get(0),
          parts.get(1),
          parts.get(2),
          Path.of(parts.get(3)),
          Map.copyOf(environment),
          parts.subList(5 + variables, parts.size()));
    } catch (IllegalArgumentException | IndexOutOfBoundsException torn) {
      throw new IOException("not a whole command", torn);
    }
  }

  /** Returns the arguments of {@code pivm}. */
  String[] arguments() {
    return java.subList(java.indexOf(Main.class.getName()) + 1, java.size()).toArray(String[]::new);
  }

  private String property(String name) {
    String start = "-D" + name + "=";
    return java.subList(0, java.indexOf(Main.class.getName()) + 1).stream()
        .filter(word -> word.startsWith(start))
        .map(word -> word.substring(start.length()))
        .findFirst()
        .orElse("");
  }

  /**
   * Creates the environment that the command would have in its own process, except for standard
   * input.
   */
  CommandEnvironment shell(OutputStream out, OutputStream err) {
    Path home = directory.resolve(property("pivm.home"));
    String shipped = property("pivm.shipped");
    return new CommandEnvironment(
        directory,
        home,
        shipped.isEmpty() ? home : directory.resolve(shipped),
        environment,
        InputStream.nullInputStream(),
        CommandEnvironment.stream(out),
        CommandEnvironment.stream(err),
        Terminal.of(property("pivm.terminals"), property("pivm.columns"), environment));
  }
}
