package pivm.engine.observe.inside;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import pivm.proxmox.command.NodeCommand;

/**
 * Gets a command and its input to a VM's guest agent, although Proxmox only passes ASCII intact.
 * Any other character fails or arrives as Latin-1 in the API's input (qemu-server,
 * src/PVE/QemuServer/Agent.pm {@code qemu_exec}). In an argument, it breaks the message to the
 * agent, which then doesn't answer (src/PVE/QMPClient.pm).
 */
final class AgentText {
  private static final Pattern NOT_ASCII = Pattern.compile("\\P{ASCII}+");

  private AgentText() {}

  /**
   * Returns the text with which {@code /bin/sh} runs the command. The longest word is only sent
   * once, since a script may be its own argument.
   */
  static String script(List<String> words, byte[] input) {
    String longest = Collections.max(words, Comparator.comparingInt(String::length));
    return """
    input=%s
    script=%s
    set -- %s
    %s
    [ -n "$input" ] || exec "$@" </dev/null
    command -v base64 >/dev/null || { echo 'passing input needs base64' >&2; exit 127; }
    printf %%s "$input" | base64 -d 2>/dev/null | exec "$@"
    """
        .formatted(
            Base64.getEncoder().encodeToString(input),
            quoted(longest),
            words.stream()
                .map(word -> word.equals(longest) ? "\"$script\"" : quoted(word))
                .collect(Collectors.joining(" ")),
            GuestShell.LOGIN);
  }

  /** Quotes a shell argument using only ASCII characters. */
  private static String quoted(String word) {
    return NOT_ASCII
        .matcher(NodeCommand.quoted(word))
        .replaceAll(found -> {
          var octal = new StringBuilder();
          for (byte one : found.group().getBytes(UTF_8)) {
            octal.append('\\').append(Integer.toOctalString(Byte.toUnsignedInt(one)));
          }
          return Matcher.quoteReplacement("'\"$(printf '" + octal + "')\"'");
        });
  }
}
