package pivm.engine.run.workers.system;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.observe.inside.InsideProbe;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.workers.script.GuestScript;
import pivm.engine.run.workers.script.ScriptAnswer;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.command.WriteAccess;

/** Actions that a node carries out apart from any connection, by {@code system.sh}. */
record SystemJob(NodeShell shell, String node, String id, WorkContext context) {
  private static final String TEXT =
      GuestScript.read(
          List.of("common", InsideProbe.FACTS, "apt", "work", "paths", "system", "verbs"));
  private static final String SECONDS_FOR_APT_LOCK = "300";

  /** Returns false if the node is busy with another job. */
  boolean begin(List<String> actions) throws IOException, InterruptedException {
    String input = String.join("\n", actions) + "\n";
    return !run(
            input,
            "begin",
            id,
            SECONDS_FOR_APT_LOCK,
            TEXT,
            Integer.toString(input.getBytes(StandardCharsets.UTF_8).length))
        .startsWith("busy");
  }

  /**
   * Waits for its end. A node that has locked PIVM out has time to let it in again.
   *
   * @throws IOException if the end stays unknown
   */
  ScriptAnswer follow() throws IOException, InterruptedException {
    return followFrom(0);
  }

  /** Like {@link #follow}, without showing its log again. */
  void awaitNode() throws IOException, InterruptedException {
    followFrom(Integer.MAX_VALUE - 1);
  }

  private ScriptAnswer followFrom(int line) throws IOException, InterruptedException {
    int seen = line;
    Instant heard = context.now();
    while (true) {
      try {
        ScriptAnswer answer =
            ScriptAnswer.parse(run(null, "poll", id, Integer.toString(seen), "3"));
        seen += answer.log().size();
        answer.log().forEach(context::log);
        if (answer.state() != ScriptAnswer.State.RUNNING) {
          return answer;
        }
        heard = context.now();
        context.pause(Duration.ofMillis(100));
      } catch (IOException away) {
        if (context.now().isAfter(heard.plus(Duration.ofMinutes(4)))) {
          throw away;
        }
        context.waiting(node + " doesn't answer: " + away.getMessage());
        context.pause(Duration.ofSeconds(30));
      }
    }
  }

  /** Returns null if all actions have succeeded. */
  static @Nullable String failure(ScriptAnswer end) {
    return end.result().contains("outcome done")
        ? null
        : end.result().stream()
            .filter(line -> line.startsWith("message "))
            .map(line -> line.substring("message ".length()))
            .findFirst()
            .orElse("the work on it was cut off");
  }

  private String run(@Nullable String input, String... words)
      throws IOException, InterruptedException {
    return StateScript.output(
        shell.run(
            node,
            new NodeShell.Task(
                    Stream.concat(Stream.of("sh", "-c", TEXT, "pivm-system-work"), Stream.of(words))
                        .toList(),
                    input,
                    Duration.ofSeconds(45))
                .needing(WriteAccess.SYSTEM)));
  }
}
