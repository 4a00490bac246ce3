package pivm.simulator.inside;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.simulator.state.GuestFile;

/**
 * A script for a guest's shell. It knows quotes, comments, {@code $1} and {@code $?}, {@code ;},
 * {@code &&}, {@code ||}, {@code >}, {@code >>}, {@code exit} and {@code set -e}, and says so if it
 * meets anything else.
 */
final class ShellScript implements IntSupplier {
  private static final Pattern TOKEN =
      Pattern.compile(
          "[ \\t]*+(?:#.*)?(?:(?<end>[;\\n]|&&|\\|\\||\\z)|(?<arrow>2>&1|2>|1?>&|>>?)"
              + "|(?<word>(?:'[^']*+'|\"(?:[^\"\\\\]|\\\\.)*+\"|\\\\.|[^\\s'\"\\\\;&|<>()`])++))");
  private static final Pattern PART =
      Pattern.compile("'([^']*+)'|\"((?:[^\"\\\\]|\\\\.)*+)\"|\\\\(.)|([^'\"\\\\]++)");
  private static final Pattern VARIABLE = Pattern.compile("\\\\([\"\\\\$])|\\$([1-9?])");

  private final GuestProcess process;
  private final List<String> arguments;
  private @Nullable String text;
  private int at;
  private int code;
  private boolean strict;

  /** What joins the last command to the next. */
  private String joint = ";";

  private @Nullable IntSupplier current;

  ShellScript(GuestProcess process, @Nullable String text, List<String> arguments) {
    this.process = process;
    this.text = text;
    this.arguments = arguments;
  }

  static ShellScript onInput(GuestProcess process, List<String> arguments) {
    return new ShellScript(process, null, arguments);
  }

  @Override
  public int getAsInt() {
    if (text == null) {
      byte[] input = process.read();
      if (input == null) {
        return GuestProcess.WAITS;
      }
      text = new String(input, UTF_8);
    }
    while (current != null || at < text.length()) {
      if (current == null) {
        current = next(text);
        continue;
      }
      int end = current.getAsInt();
      if (end == GuestProcess.WAITS) {
        return end;
      }
      code = end;
      current = null;
      if (strict && code != 0 && joint.equals(";")) {
        break;
      }
    }
    return code;
  }

  /** Reads the next command; null if there is nothing to run. */
  private @Nullable IntSupplier next(String script) {
    boolean skipped = joint.equals(code == 0 ? "||" : "&&");
    List<String> words = new ArrayList<>();
    String arrow = "";
    String output = "";
    Matcher token = TOKEN.matcher(script);
    while (token.region(at, script.length()).lookingAt() && token.group("end") == null) {
      at = token.end();
      if (token.group("arrow") != null) {
        arrow = token.group("arrow").equals("2>&1") ? "" : token.group("arrow");
      } else if (arrow.isEmpty()) {
        words.add(expanded(token.group("word")));
      } else {
        output = arrow.equals("2>") ? output : arrow + " " + expanded(token.group("word"));
        arrow = "";
      }
    }
    if (!token.hasMatch()) {
      String unknown = script.substring(at).strip().lines().findFirst().orElse("");
      at = script.length();
      return () -> process.fail(2, "sh: the simulated shell doesn't know this: " + unknown);
    }
    at = token.end();
    if (words.isEmpty() && output.isEmpty()) {
      return null;
    }
    joint = token.group("end").length() == 2 ? token.group("end") : ";";
    return skipped ? null : redirected(command(words, script), output);
  }

  private IntSupplier command(List<String> words, String script) {
    String argument = words.size() > 1 ? words.get(1) : "";
    return switch (words.isEmpty() ? ":" : words.getFirst()) {
      case ":" -> () -> 0;
      case "exit" -> {
        at = script.length();
        yield () -> argument.matches("\\d{1,9}") ? Integer.parseInt(argument) % 256 : code;
      }
      case "set" -> {
        strict |= argument.matches("-\\w*e\\w*");
        yield () -> 0;
      }
      default -> Programs.of(process, words);
    };
  }

  /**
   * @param output the arrow and its target; empty for none
   */
  private IntSupplier redirected(IntSupplier command, String output) {
    if (output.isEmpty()) {
      return command;
    }
    String target = Programs.absolute(output.substring(output.indexOf(' ') + 1));
    boolean toFile = !output.contains("& ") && !target.equals("/dev/null");
    var files = process.guest().system().files();
    if (toFile && output.startsWith("> ")) {
      files.put(target, files.getOrDefault(target, GuestFile.EMPTY).with(new byte[0]));
    }
    return () -> {
      byte[] earlier = process.takeOutput();
      int end = command.getAsInt();
      byte[] printed = process.takeOutput();
      process.out(earlier);
      if (toFile) {
        files.put(target, files.getOrDefault(target, GuestFile.EMPTY).plus(printed));
      } else if (output.contains("& ")) {
        process.err(printed);
      }
      return end;
    };
  }

  private String expanded(String word) {
    var all = new StringBuilder();
    for (Matcher part = PART.matcher(word); part.find(); ) {
      String literal = part.group(1) != null ? part.group(1) : part.group(3);
      all.append(
          literal != null
              ? literal
              : VARIABLE
                  .matcher(part.group(2) != null ? part.group(2) : part.group(4))
                  .replaceAll(found ->
                      Matcher.quoteReplacement(
                          found.group(1) != null ? found.group(1) : value(found.group(2)))));
    }
    return all.toString();
  }

  private String value(String name) {
    if (name.equals("?")) {
      return Integer.toString(code);
    }
    int number = Integer.parseInt(name);
    return number <= arguments.size() ? arguments.get(number - 1) : "";
  }
}
