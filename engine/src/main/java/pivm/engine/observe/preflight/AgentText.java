package pivm.engine.observe.preflight;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import pivm.proxmox.command.NodeCommand;

/**
 * Gets text to a VM's guest agent and back, although Proxmox only passes ASCII intact. Any other
 * character fails or arrives as Latin-1 in the API's input (qemu-server,
 * src/PVE/QemuServer/Agent.pm {@code qemu_exec}). In an argument, it breaks the message to the
 * agent, which then doesn't answer (src/PVE/QMPClient.pm).
 */
public final class AgentText {
  private static final Pattern NOT_ASCII = Pattern.compile("\\P{ASCII}+");

  private AgentText() {}

  /** Returns a shell script in ASCII that does the same as the given one. */
  public static String script(String script) {
    return NOT_ASCII.matcher(script).find() ? "eval " + quoted(script) : script;
  }

  /** Returns a command in ASCII that runs the given one. */
  public static List<String> command(List<String> words) {
    if (words.stream().noneMatch(NOT_ASCII.asPredicate())) {
      return words;
    }
    String line = words.stream().map(AgentText::quoted).collect(Collectors.joining(" "));
    return List.of("/bin/sh", "-c", "exec " + line);
  }

  /** Quotes a shell argument using only ASCII characters. */
  public static String quoted(String word) {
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

  /**
   * Decodes a command's output, of which Proxmox reports each byte as one character. Output that
   * isn't UTF-8 stays as it is.
   */
  public static String output(String reported) {
    try {
      return UTF_8
          .newDecoder()
          .decode(ISO_8859_1.newEncoder().encode(CharBuffer.wrap(reported)))
          .toString();
    } catch (CharacterCodingException otherEncoding) {
      return reported;
    }
  }
}
