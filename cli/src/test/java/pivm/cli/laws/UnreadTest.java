package pivm.cli.laws;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.cli.InProcess;
import pivm.cli.terminal.Terminal;
import pivm.engine.testing.Longest;
import pivm.simulator.api.call.SimResponse;

/** Each read of a report fails in turn. The answer stays the same, or says what isn't known. */
@Longest
class UnreadTest {
  private static final String ADMITS =
      "(?i).*(got timeout|n't be (read|listed|checked)|not (be )?(checked|read|compared|known|seen)|unknown|not everything could be read).*";

  @ParameterizedTest
  @CsvSource({
    "zfs, plan",
    "zfs, health",
    "zfs, rebuild --dry-run",
    "homelab, status",
    "homelab, plan",
    "homelab, health",
    "homelab, rebuild --dry-run"
  })
  void aFailedReadIsNeverTakenForAnAnswer(String shape, String command, @TempDir Path folder)
      throws IOException {
    try (var testbed = new SimulatedTestbed(shape, folder)) {
      var scene = new Scene(testbed, folder);
      new Walk(List.of(), List.of()).prepare(scene, new Tally());
      scene.prepare(
          "pivm import network images",
          "pivm firewall set 120 'rules=IN ACCEPT -source @101'",
          "pivm guest set 101 cores=1 options.onboot=0",
          "pivm guest set 100 state=absent",
          "pivm storage remove laws-spare",
          "pivm network set pve-1/vmbr0 cidr=192.0.2.77/24 gateway=192.0.2.1");
      SavedFiles files = scene.save();
      Set<String> reads = new ConcurrentSkipListSet<>();
      testbed
          .cluster()
          .intercept((request, answer) -> {
            reads.add(request.path());
            return answer.apply(request);
          });
      Set<String> whole = answer(scene, command);
      var silent = new TreeMap<String, String>();
      for (String path : List.copyOf(reads)) {
        files.restore();
        testbed
            .cluster()
            .intercept((request, answer) ->
                request.path().equals(path)
                    ? SimResponse.empty(500, "got timeout")
                    : answer.apply(request));
        Set<String> blind = answer(scene, command);
        List<String> added = blind.stream().filter(line -> !whole.contains(line)).toList();
        if (!blind.equals(whole) && added.stream().noneMatch(line -> line.matches(ADMITS))) {
          silent.put(
              path,
              "%n  - %s%n  + %s%n"
                  .formatted(whole.stream().filter(line -> !blind.contains(line)).toList(), added));
        }
      }
      assertThat(reads).hasSizeGreaterThan(10);
      assertThat(silent).isEmpty();
    }
  }

  /** Returns the sentences, without the ids of plans and questions, and the time of a look. */
  private static Set<String> answer(Scene scene, String command) {
    InProcess.Result result =
        new InProcess(scene.home(), scene.environment(), Terminal.none(), "")
            .run(command.split(" "));
    return new TreeSet<>(
        List.of(
            (result.out() + result.err() + result.exit())
                .replaceAll("\\b[0-9a-f]{8,12}\\b", "ID")
                .replaceAll(", read \\d\\S+Z", ", read TIME")
                .split("\n| {2,}")));
  }
}
