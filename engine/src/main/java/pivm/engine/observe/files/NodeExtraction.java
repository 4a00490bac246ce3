package pivm.engine.observe.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import pivm.engine.text.PackagedText;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.command.WriteAccess;

/** Reads a container's snapshot or archive through {@code past.pl}, as root on a node. */
record NodeExtraction(NodeShell shell, String node, List<String> words) implements Gathered.Reader {
  private static final Pattern IDS =
      Pattern.compile("pivm-ids ([ug]) (\\d{1,10}) (\\d{1,10}) (\\d{1,10}) (/.*)");
  private static final String NOTE = "pivm-note ";

  /** The owner of what has no number inside the container. */
  private static final long NOBODY = 65534;

  private record Range(String type, long inside, long onDisk, long count, String mount) {}

  @Override
  public void read(Gathered into) throws IOException {
    var errors = new ByteArrayOutputStream();
    String paths = into.paths.stream().map(one -> one + "\0").collect(Collectors.joining());
    into.take(Piped.from(out -> send(paths, out, errors)), GuestPath::plain, Set.of(), 0);
    List<Range> ranges = new ArrayList<>();
    for (String line : errors.toString(UTF_8).lines().toList()) {
      Matcher ids = IDS.matcher(line);
      if (ids.matches()) {
        ranges.add(
            new Range(
                ids.group(1),
                Long.parseLong(ids.group(2)),
                Long.parseLong(ids.group(3)),
                Long.parseLong(ids.group(4)),
                ids.group(5)));
      } else if (line.startsWith(NOTE)) {
        into.omissions.add(line.substring(NOTE.length()));
      }
    }
    ranges.sort(Comparator.comparingInt(one -> -one.mount().length()));
    if (!ranges.isEmpty()) {
      into.entries.replaceAll((path, entry) -> inside(entry, path, ranges));
    }
  }

  void send(String input, OutputStream out, ByteArrayOutputStream errors)
      throws IOException, InterruptedException {
    // Perl complains about a locale that the node lacks.
    var command = new ArrayList<>(List.of("sh", "-c", "LC_ALL=C exec perl -e \"$@\"", "pivm-past"));
    command.add(PackagedText.of(NodeExtraction.class, "past.pl"));
    command.addAll(words);
    var task = new NodeShell.Task(command, input, null).needing(WriteAccess.SYSTEM);
    int code = shell.stream(node, task, null, out, errors);
    if (code != 0) {
      throw new IOException(
          errors
              .toString(UTF_8)
              .lines()
              .filter(line -> !line.isBlank() && !line.startsWith("pivm-"))
              .findFirst()
              .orElse("reading it on " + node + " ends with the exit code " + code));
    }
  }

  /** An archive has the container's own numbers, but a snapshot has those on the disk. */
  private static FileEntry inside(FileEntry entry, String path, List<Range> all) {
    FileEntry.Access access = Objects.requireNonNull(entry.access());
    List<Range> ranges = all.stream().filter(one -> GuestPath.isWithin(path, one.mount())).toList();
    return entry.with(
        new FileEntry.Access(
            inside("u", access.user(), ranges),
            inside("g", access.group(), ranges),
            access.mode()));
  }

  private static long inside(String type, long id, List<Range> ranges) {
    return ranges.stream()
        .filter(one -> one.mount().equals(ranges.getFirst().mount()) && one.type().equals(type))
        .filter(one -> id >= one.onDisk() && id < one.onDisk() + one.count())
        .mapToLong(one -> id - one.onDisk() + one.inside())
        .findFirst()
        .orElse(NOBODY);
  }
}
