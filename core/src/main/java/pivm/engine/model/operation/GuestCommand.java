package pivm.engine.model.operation;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.TextDigest;
import pivm.proxmox.command.NodeCommand;
import pivm.proxmox.config.SecretText;

/**
 * A command for root in a guest. It may hold secrets, so steps and journals only get {@link #shown}
 * and {@link #digest}.
 *
 * @param words the program and its arguments, or a script's arguments
 * @param script the text of a script; null if the first word is the program
 * @param file the path of a file on this machine that is the command's input; null for none
 * @param title what plans say in place of the text: {@code write /etc/motd}; null for the text
 */
public record GuestCommand(
    List<String> words, @Nullable String script, @Nullable String file, @Nullable String title) {
  /** Takes the place of the text for a reader who may not enter the guest. */
  public static final String HIDDEN = "a command (hidden)";

  private static final List<String> SHELL = List.of("/bin/sh", "-c");
  private static final int LONGEST_SHOWN = 200;

  /** Masking takes long for a huge word, of which only the start is shown anyway. */
  private static final int LONGEST_MASKED = 4000;

  private static final String RESTART =
      """
      case $1 in docker:*) exec docker restart -- "${1#docker:}" ;; esac
      [ ! -d /run/systemd/system ] || exec systemctl restart -- "${1%.service}.service"
      exec rc-service "$1" restart\
      """;

  /**
   * @throws IllegalArgumentException if there is nothing to run, or a shell couldn't pass it on
   */
  public GuestCommand {
    words = List.copyOf(words);
    if (script == null ? words.isEmpty() || words.getFirst().isEmpty() : script.isBlank()) {
      throw new IllegalArgumentException(
          script == null ? "there is no command" : "the script is empty");
    }
    if (Stream.concat(words.stream(), Stream.ofNullable(script))
        .anyMatch(one -> one.contains("\0"))) {
      throw new IllegalArgumentException("a command or a script must be text");
    }
  }

  public static GuestCommand of(List<String> words) {
    return new GuestCommand(words, null, null, null);
  }

  /** Returns the command that has a shell run a line, with its pipes and variables. */
  public static GuestCommand ofLine(String line) {
    return of(Stream.concat(SHELL.stream(), Stream.of(line)).toList());
  }

  /**
   * Returns the command that restarts a service of systemd or OpenRC, or {@code docker:NAME}.
   *
   * @throws IllegalArgumentException for anything but one name, such as a pattern
   */
  public static GuestCommand restarting(String unit) {
    if (!unit.matches("(docker:)?\\w[\\w@.-]{0,200}")) {
      throw new IllegalArgumentException("that is not the name of a service");
    }
    return new GuestCommand(
        List.of("/bin/sh", "-c", RESTART, "pivm-restart", unit), null, null, "restart " + unit);
  }

  /**
   * Returns the program and its arguments. A script follows on standard input, where other users
   * can't see it and no disk needs room for it. A shell reads it all first, or a command in it
   * could swallow the rest.
   */
  public List<String> program() {
    if (script == null) {
      return words;
    }
    String first = script.lines().findFirst().orElse("");
    List<String> program =
        new ArrayList<>(
            first.matches("#!\\s*\\S.*")
                ? List.of(first.substring(2).strip().split("\\s+"))
                : List.of("/bin/sh"));
    boolean shell = program.stream().anyMatch(word -> word.matches("(.*/)?(a|ba|da|k|z)?sh"));
    program.addAll(shell ? List.of("-c", "eval \"$(cat)\"", "pivm-script") : List.of("-"));
    program.addAll(words);
    return program;
  }

  /** Returns all of it, with its secrets, for whoever approves it. */
  public String text() {
    String line =
        script == null && words.size() == 3 && words.subList(0, 2).equals(SHELL)
            ? words.getLast()
            : program().stream().map(NodeCommand::quoted).collect(Collectors.joining(" "));
    return line
        + (file == null ? "" : " <" + NodeCommand.quoted(file))
        + (script == null ? "" : "\n" + script);
  }

  public byte[] bytes() {
    return text().getBytes(StandardCharsets.UTF_8);
  }

  /** Returns what an approver reads. A title says more than the script of PIVM's that it names. */
  public byte[] forApproval() {
    return title == null ? bytes() : title.getBytes(StandardCharsets.UTF_8);
  }

  /** Identifies the {@link #text}. */
  public String digest() {
    return TextDigest.of(bytes(), 16);
  }

  /** Returns one short line without secrets. */
  public String shown() {
    if (title == null && script != null) {
      return "a script, version " + digest().substring(0, 8);
    }
    String text = title == null ? text() : title;
    String line =
        SecretText.maskedFile(text.substring(0, Math.min(text.length(), LONGEST_MASKED)))
            .replace("\n", "↵")
            .replaceAll("[\\p{Cc}\\p{Cf}]", " ");
    return line.length() <= LONGEST_SHOWN ? line : line.substring(0, LONGEST_SHOWN - 1) + "…";
  }
}
