package pivm.engine.run.workers.script;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.inside.GuestShell;
import pivm.engine.report.PrintableText;

/**
 * The services and Docker containers that run in a guest, as the script for updates lists them.
 *
 * @param names {@code nginx}, {@code docker:db}
 */
public record RunningServices(List<String> names) {
  /** The script waits 20 s for young Docker containers, and as long for each answer of Docker. */
  private static final Duration LONGEST = Duration.ofSeconds(60);

  private static final Pattern LOST =
      Pattern.compile("; (\\S+) no longer runs(?=;|$)|\\bdown since: ([^;]+)");

  /**
   * Returns those that a command or an update has reported as broken, without {@code :manual}.
   *
   * @param message of its step, as the journal keeps it
   */
  public static Set<String> lostIn(String message) {
    return LOST.matcher(message)
        .results()
        .flatMap(found -> Stream.of(found.group(found.group(1) == null ? 2 : 1).split(", ")))
        .map(name -> name.replaceFirst("^(docker:.+):manual$", "$1"))
        .collect(Collectors.toSet());
  }

  public static RunningServices parse(String listing) {
    return new RunningServices(List.of(listing.split("\\s+")));
  }

  /** Lists them before a change, without the Docker containers that crash all the time. */
  public static RunningServices before(GuestShell shell, GuestLocation guest)
      throws IOException, InterruptedException {
    return read(shell, guest, "services", "before");
  }

  public static RunningServices now(GuestShell shell, GuestLocation guest)
      throws IOException, InterruptedException {
    return read(shell, guest, "services");
  }

  private static RunningServices read(GuestShell shell, GuestLocation guest, String... words)
      throws IOException, InterruptedException {
    String text = GuestScript.read(List.of("common", "verbs"));
    GuestShell.Result listed =
        shell.run(guest, GuestShell.Command.script(GuestScript.NAME, text, LONGEST, words));
    if (listed.exitCode() != 0 || listed.cut()) {
      throw new IOException("they can't be listed");
    }
    return parse(PrintableText.text(listed.output()));
  }

  /** Returns those of these that a later listing lacks, sorted. */
  public List<String> missingFrom(RunningServices later) {
    Set<String> running = Set.copyOf(later.names);
    return names.stream()
        .filter(name -> !name.isEmpty() && !running.contains(name))
        .distinct()
        .sorted()
        .toList();
  }
}
