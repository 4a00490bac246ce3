package pivm.simulator.api.qemu;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits the command lines that PIVM sends to a VM's shell. Variables are not expanded. */
public final class ShellWords {
  private static final Pattern PRINTED =
      Pattern.compile("'\"\\$\\(printf '\\\\([\\\\0-7]+)'\\)\"'");
  private static final Pattern WORD = Pattern.compile("(?:'[^']*+'|\\\\'|[^\\s'])++");
  private static final Pattern QUOTED = Pattern.compile("'([^']*+)'|\\\\(')");

  private ShellWords() {}

  public static List<String> of(String line) {
    String plain =
        PRINTED
            .matcher(line)
            .replaceAll(found -> Matcher.quoteReplacement(fromOctal(found.group(1))));
    return WORD.matcher(plain)
        .results()
        .map(word -> QUOTED.matcher(word.group()).replaceAll("$1$2"))
        .toList();
  }

  private static String fromOctal(String numbers) {
    var bytes = new ByteArrayOutputStream();
    for (String number : numbers.split("\\\\", -1)) {
      bytes.write(Integer.parseInt(number, 8));
    }
    return bytes.toString(StandardCharsets.UTF_8);
  }
}
