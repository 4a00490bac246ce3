package pivm.cli.gitops;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.fixture.ConsolePage;
import pivm.cli.fixture.GitFolder;
import pivm.simulator.Simulation;

/**
 * Runs the commands in {@code docs/guides/gitops.md}, and compares their output with the page.
 * {@code -Dpivm.docs.write=true} updates the page.
 */
class GitopsPageTest {
  private static final String REPOSITORY = "/srv/git/proxmox";
  private static final String MANIFEST = "compute/guest/proxmox_dsc_state.json";
  private static final String WEB =
      """
        {"type": "lxc", "vmid": "%s", "hostname": "web-{vmid-400}", "memory": %d,
         "template": "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst", "storage": "local-lvm:4"}\
      """;
  private static final String ADOPTED =
      "  {\"type\": \"lxc\", \"vmid\": 100, \"template\": \"EXISTING\"%s}";

  /** The manifest before each commit. */
  private static final List<String> EDITS =
      List.of(
          ADOPTED.formatted("") + ",\n" + WEB.formatted("401-402", 512),
          ADOPTED.formatted(", \"state\": \"absent\"")
              + ",\n"
              + WEB.formatted("401", 768)
              + ",\n"
              + WEB.formatted("402", 512));

  @TempDir Path folder;
  private Simulation simulation;
  private GitFolder git;
  private int commits;

  @BeforeEach
  void start() throws IOException, InterruptedException {
    simulation =
        Simulation.start(Simulation.Options.standard().withGuests(6).withSpeed(100).withSeed(7));
    git = GitFolder.in(folder.resolve("proxmox"));
    write(ADOPTED.formatted("") + ",\n" + WEB.formatted("401", 512));
    git.commit("Begin");
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private void write(String entries) throws IOException {
    git.write(MANIFEST, "[\n" + entries + "\n]\n");
  }

  @Test
  void thePageShowsWhatItsCommandsPrint() throws IOException {
    ConsolePage.of("guides/gitops.md").check(this::run);
  }

  @Test
  void thePageAboutPullRequestsShowsWhatItsCommandsPrint() throws IOException {
    run("pivm gitops enable " + REPOSITORY + " --yes");
    run("git commit -am \"Add web-2\"");
    run("pivm gitops run --once");
    ConsolePage.of("guides/gitops.md#pull-requests").check(this::run);
  }

  private String run(String command) {
    try {
      if (command.startsWith("git commit -am ")) {
        write(EDITS.get(commits++));
        git.commit(command.substring(16, command.length() - 1));
        return "";
      }
    } catch (IOException | InterruptedException failed) {
      throw new UncheckedIOException(new IOException(failed));
    }
    String place = git.folder().toString();
    List<String> words = Arrays.asList(command.replace(REPOSITORY, place).split(" "));
    InProcess.Result result =
        InProcess.in(git.folder())
            .onScreen()
            .with(
                InProcess.over(
                    simulation,
                    "PIVM_SETUP_STATE_DIR",
                    folder.resolve("state").toString(),
                    "PATH",
                    System.getenv("PATH")))
            .run(words.subList(1, words.size()).toArray(String[]::new));
    // Keeps only the end of a run's output, since the order of parallel steps varies.
    String said =
        result
            .err()
            .lines()
            .filter(line -> !line.matches("[…✓-] .*|Run .*"))
            .reduce("", (all, line) -> all + line + "\n");
    return (result.out() + said)
        .replace(place, REPOSITORY)
        .replace(folder.resolve("state").toString(), "/var/lib/pivm");
  }
}
