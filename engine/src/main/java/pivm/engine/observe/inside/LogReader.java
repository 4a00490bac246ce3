package pivm.engine.observe.inside;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import pivm.engine.model.inside.ProbeLines;
import pivm.engine.observe.GuestLocation;

/** Reads the end of a log in a guest: from the journal, from files, or from Docker. */
public record LogReader(GuestShell shell) {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final int LONGEST_LINE = 2000;

  /**
   * @param source in words: {@code the journal}
   * @param lines printable, the oldest first
   * @param cut true if the newest lines didn't fit into the answer
   */
  public record Excerpt(String source, List<String> lines, boolean cut) {}

  /** The guest has no log of that name. */
  public static final class NoSuchLog extends IOException {}

  /**
   * @param name only reaches the script as an argument; empty for the whole system
   */
  public Excerpt read(GuestLocation guest, String name, Duration since, int most)
      throws IOException, InterruptedException {
    GuestShell.Result result =
        shell.run(
            guest,
            InsideProbe.command(
                LIMIT,
                List.of("logs", Long.toString(since.toSeconds()), Integer.toString(most), name)));
    List<String> lines =
        result
            .output()
            .lines()
            .limit(6L * most + 1)
            .map(line ->
                ProbeLines.printable(line.substring(0, Math.min(line.length(), LONGEST_LINE))))
            .toList();
    String source =
        switch (lines.isEmpty() ? "" : lines.getFirst()) {
          case "journal" -> "the journal";
          case "docker" -> "Docker";
          case "files" -> "its log files";
          case "both" -> "the journal and its log files";
          case "unknown", "none" -> throw new NoSuchLog();
          default -> throw InsideProbe.notRun(result);
        };
    return new Excerpt(source, lines.subList(1, lines.size()), result.cut());
  }
}
