package pivm.engine.observe.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.inside.GuestShell;
import pivm.engine.text.PackagedText;

/** A path and what is below it in a running guest, through {@code tree.sh}. */
public record PresentFiles(GuestShell shell, GuestLocation guest, String path) {
  static final String NONE = "none";

  private static final int NO_FOLDER = 3;
  private static final Pattern LINE =
      Pattern.compile(
          "(([0-9a-f]{1,4}),(\\d{1,18}),(\\d{1,10}),(\\d{1,10}),(-?\\d{1,12}),-?\\d+,\\d+) (-|[0-9a-f]{64})");

  /**
   * @param stamp changes with each write
   */
  record Seen(FileEntry entry, String stamp) {}

  /** Thrown if the folder in which the path would lie is missing. */
  static final class NoFolder extends IOException {
    NoFolder(String folder) {
      super("the guest has no folder " + folder + "; restore that folder, or create it");
    }
  }

  /** Describes the path itself; null if it isn't there. */
  public @Nullable FileEntry look() throws IOException, InterruptedException {
    try {
      Seen seen = look(List.of(""), _ -> "0 " + Gathered.MOST_COMPARED).get("");
      return seen == null ? null : seen.entry();
    } catch (NoFolder absent) {
      return null;
    }
  }

  /**
   * Returns those of the names that exist.
   *
   * @param sizes gives the least and the most bytes with which a file gets a checksum
   */
  Map<String, Seen> look(List<String> names, UnaryOperator<String> sizes)
      throws IOException, InterruptedException {
    String input =
        names.stream()
            .map(name -> sizes.apply(name) + " " + escaped(name) + "\n")
            .collect(Collectors.joining());
    var command = new GuestShell.Command(words("look"), input, Duration.ofMinutes(30));
    GuestShell.Result result = shell.run(guest, command);
    if (result.exitCode() == NO_FOLDER) {
      throw new NoFolder(GuestPath.parent(path));
    }
    List<String> lines = result.orFail("looking at it").output().lines().toList();
    var all = new HashMap<String, Seen>();
    for (int i = 0; i < names.size(); i++) {
      String line = lines.size() == names.size() ? lines.get(i) : "";
      Matcher found = LINE.matcher(line);
      if (found.matches()) {
        all.put(names.get(i), new Seen(entry(found), found.group(1)));
      } else if (!line.equals(NONE + " -")) {
        throw new IOException("its answer can't be read");
      }
    }
    return all;
  }

  private static FileEntry entry(Matcher line) {
    int mode = Integer.parseInt(line.group(2), 16);
    return new FileEntry(
        switch (mode >> 12) {
          case 8 -> FileEntry.Kind.FILE;
          case 4 -> FileEntry.Kind.FOLDER;
          case 10 -> FileEntry.Kind.LINK;
          default -> FileEntry.Kind.SPECIAL;
        },
        Long.parseLong(line.group(3)),
        Long.parseLong(line.group(6)),
        new FileEntry.Access(
            Long.parseLong(line.group(4)), Long.parseLong(line.group(5)), mode & 07777),
        line.group(7).equals("-") ? null : line.group(7),
        "");
  }

  List<String> words(String verb, String... more) {
    return GuestShell.Command.script(
            "pivm-tree",
            PackagedText.of(PresentFiles.class, "tree.sh"),
            null,
            Stream.concat(Stream.of(verb, path), Stream.of(more)).toArray(String[]::new))
        .words();
  }

  /** Returns a name as one word of ASCII. */
  String escaped(String name) {
    var word = new StringBuilder();
    for (byte one : (GuestPath.name(path) + name).getBytes(UTF_8)) {
      word.append(one > ' ' && one != '\\' ? "" + (char) one : "\\0%03o".formatted(one & 0xff));
    }
    return word.toString();
  }
}
