package pivm.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.workspace.SafeFile;

/**
 * A page whose {@code console} blocks contain commands after {@code $} and their output. The page
 * can be verified by running the commands, and updated with their output.
 */
final class ConsolePage {
  private static final Pattern ID =
      Pattern.compile("\\b(?:\\d{8}T\\d{6}Z-)?(?:[0-9a-f]{12}|[0-9a-f]{8})\\b");

  /** Values that differ between runs and don't matter. */
  private static final Map<Pattern, String> CHANCE =
      Map.of(
          Pattern.compile("\\d{4}_\\d\\d_\\d\\d-[0-9_]+"),
          "BACKUP",
          Pattern.compile("\\d{4}-\\d\\d-\\d\\dT[0-9:.]+Z"),
          "INSTANT",
          Pattern.compile("\\d+(?:\\.\\d+)? (?:s|ms|min|h|d|minutes?|hours?|days?)\\b"),
          "TIME",
          Pattern.compile("\\b\\d{1,2} [A-Z][a-z]{2} (?:\\d{4} )?\\d\\d:\\d\\d\\b"),
          "MOMENT",
          Pattern.compile("since (?:yesterday )?\\d\\d:\\d\\d"),
          "SINCE",
          Pattern.compile("^[0-9a-f]{4}(?=  )|(?<=by run )[0-9a-f]{4}"),
          "RUN",
          Pattern.compile("\\d+(?:\\.\\d+)? %"),
          "SHARE",
          Pattern.compile("human:[\\w.-]+"),
          "PERSON",
          Pattern.compile("\\d+(?:\\.\\d+)? [KMGT]iB"),
          "AMOUNT",
          Pattern.compile("\\b10(?:\\.\\d+){3}\\b"),
          "ADDRESS");

  private static final Pattern MANIFEST = Pattern.compile("`([\\w/-]+\\.json)`");

  private final Path file;
  private final List<String> lines;
  private @Nullable Supplier<Path> manifests;

  ConsolePage(Path file) throws IOException {
    this.file = file;
    this.lines = Files.readAllLines(file);
  }

  /**
   * Has each {@code json} block above a command saved as the file that the text before it names
   * last.
   */
  ConsolePage savingManifestsIn(Supplier<Path> folder) {
    manifests = folder;
    return this;
  }

  /**
   * Runs the page's commands in order and compares their output; {@code -Dpivm.docs.write=true}
   * updates the page instead.
   *
   * @param run returns a command's output
   */
  void check(Function<String, String> run) throws IOException {
    check(run, ConsolePage::withoutChance);
  }

  /**
   * Compares the output after removing variable lines.
   *
   * @param comparable removes lines that may differ
   */
  void check(Function<String, String> run, UnaryOperator<List<String>> comparable)
      throws IOException {
    List<String> now = run(run);
    if (Boolean.getBoolean("pivm.docs.write")) {
      write(now);
    } else {
      assertThat(comparable.apply(lines))
          .as("docs/%s is out of date; -Dpivm.docs.write=true writes it anew", file.getFileName())
          .isEqualTo(comparable.apply(now));
    }
  }

  /**
   * Runs the page's commands in order.
   *
   * @param run returns a command's output
   * @return the page with the new output
   */
  private List<String> run(Function<String, String> run) throws IOException {
    Map<String, String> ids = new LinkedHashMap<>();
    List<String> page = new ArrayList<>();
    boolean console = false;
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      if (line.startsWith("```")) {
        console = line.equals("```console");
        if (line.equals("```json")) {
          save(i);
        }
        page.add(line);
      } else if (console && line.startsWith("$ ")) {
        List<String> before = new ArrayList<>();
        while (!lines.get(i + 1).startsWith("$ ") && !lines.get(i + 1).startsWith("```")) {
          before.add(lines.get(++i));
        }
        String command = withIds(line.substring(2), ids);
        page.add("$ " + command);
        List<String> printed = run.apply(command).stripTrailing().lines().toList();
        learn(before, printed, ids);
        page.addAll(printed);
      } else {
        page.add(line);
      }
    }
    return page;
  }

  private void save(int fence) throws IOException {
    if (manifests != null && fence < lines.lastIndexOf("```console")) {
      String name =
          MANIFEST
              .matcher(String.join("\n", lines.subList(0, fence)))
              .results()
              .toList()
              .getLast()
              .group(1);
      List<String> rest = lines.subList(fence + 1, lines.size());
      SafeFile.write(
          manifests.get().resolve(name),
          String.join("\n", rest.subList(0, rest.indexOf("```"))) + "\n");
    }
  }

  /** Maps the ids of this run to those in the page, in order of appearance. */
  private static void learn(List<String> before, List<String> printed, Map<String, String> ids) {
    List<String> old = found(before);
    List<String> now = found(printed);
    for (int i = 0; i < Math.min(old.size(), now.size()); i++) {
      ids.put(old.get(i), now.get(i));
    }
    now.stream()
        .filter(id -> id.length() == 8)
        .findFirst()
        .ifPresent(id -> ids.put("00000000", id));
  }

  private static List<String> found(List<String> text) {
    Matcher matcher = ID.matcher(String.join("\n", text));
    List<String> found = new ArrayList<>();
    while (matcher.find()) {
      found.add(matcher.group());
    }
    return found;
  }

  private static String withIds(String command, Map<String, String> ids) {
    return ID.matcher(command)
        .replaceAll(
            match -> Matcher.quoteReplacement(ids.getOrDefault(match.group(), match.group())));
  }

  /** The page's lines without values that differ between runs. */
  static List<String> withoutChance(List<String> page) {
    return page.stream()
        .map(line -> {
          String masked = ID.matcher(line).replaceAll("ID");
          for (var chance : CHANCE.entrySet()) {
            masked = chance.getKey().matcher(masked).replaceAll(chance.getValue());
          }
          return masked.replaceAll("[ ─-]{2,}", " ").strip();
        })
        .toList();
  }

  List<String> lines() {
    return lines;
  }

  private void write(List<String> page) throws IOException {
    Files.writeString(file, String.join("\n", page) + "\n");
  }
}
