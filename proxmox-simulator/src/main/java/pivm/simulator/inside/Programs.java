package pivm.simulator.inside;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.function.IntSupplier;
import pivm.simulator.state.GuestFile;

/** The programs of a simulated guest. */
final class Programs {
  private static final int NOT_FOUND = 127;

  private final GuestProcess process;

  private Programs(GuestProcess process) {
    this.process = process;
  }

  /** Returns a program, which gives its exit code or {@link GuestProcess#WAITS}. */
  static IntSupplier of(GuestProcess process, List<String> words) {
    String name = words.getFirst().replaceFirst("^(/usr)?/s?bin/", "");
    List<String> rest = words.subList(1, words.size());
    var commands = new Programs(process);
    return name.equals("sh") || name.equals("bash")
        ? commands.shell(rest)
        : () -> commands.run(name, rest);
  }

  private IntSupplier shell(List<String> words) {
    if (words.size() < 2 || !words.getFirst().equals("-c")) {
      return ShellScript.onInput(process, plain(words));
    }
    List<String> arguments = words.subList(Math.min(3, words.size()), words.size());
    IntSupplier ours =
        words.size() < 3
            ? null
            : new GuestScripts(process).of(words.get(2), words.get(1), arguments);
    return ours != null ? ours : new ShellScript(process, words.get(1), arguments);
  }

  private int run(String name, List<String> words) {
    return switch (name) {
      case "systemctl" -> new SystemTools(process).systemctl(plain(words));
      case "df" -> new SystemTools(process).df(plain(words));
      case "true", ":" -> 0;
      case "false" -> 1;
      case "echo" ->
          print(
              !words.isEmpty() && words.getFirst().equals("-n")
                  ? String.join(" ", words.subList(1, words.size()))
                  : String.join(" ", words) + "\n");
      case "hostname" -> print(process.guest().name() + "\n");
      case "cat" -> cat(plain(words));
      case "rm" -> remove(words);
      case "sleep" -> sleep(words);
      default -> process.fail(NOT_FOUND, "sh: 1: " + name + ": not found");
    };
  }

  private int print(String text) {
    process.out(text);
    return 0;
  }

  private static List<String> plain(List<String> words) {
    return words.stream().filter(word -> !word.startsWith("-")).toList();
  }

  private SortedMap<String, GuestFile> files() {
    return process.guest().system().files();
  }

  static String absolute(String path) {
    return Path.of("/root").resolve(path).normalize().toString();
  }

  private int cat(List<String> paths) {
    if (paths.isEmpty()) {
      byte[] input = process.read();
      if (input == null) {
        return GuestProcess.WAITS;
      }
      process.out(input);
    }
    int code = 0;
    for (String path : paths) {
      GuestFile file = files().get(absolute(path));
      if (file == null) {
        code = process.fail(1, "cat: " + path + ": No such file or directory");
      } else {
        process.out(file.bytes());
      }
    }
    return code;
  }

  private int remove(List<String> words) {
    boolean forced = words.stream().anyMatch(word -> word.matches("-\\w*f\\w*"));
    boolean deep = words.stream().anyMatch(word -> word.matches("-\\w*[rR]\\w*"));
    int code = 0;
    for (String word : plain(words)) {
      String path = absolute(word);
      String folder = path.endsWith("/") ? path : path + "/";
      boolean found =
          files().keySet().removeIf(one -> one.equals(path) || (deep && one.startsWith(folder)));
      if (!found && !forced) {
        code = process.fail(1, "rm: cannot remove '" + word + "': No such file or directory");
      }
    }
    return code;
  }

  private int sleep(List<String> words) {
    if (words.size() != 1 || !words.getFirst().matches("\\d{1,9}(\\.\\d+)?")) {
      return process.fail(1, "sleep: invalid time interval");
    }
    var time = Duration.ofMillis(Math.round(Double.parseDouble(words.getFirst()) * 1000));
    return process.waits(true, time) ? GuestProcess.WAITS : 0;
  }
}
