package pivm.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.cli.fixture.GitFolder;
import pivm.engine.ExitCode;
import pivm.engine.manifests.SafeFile;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.ApiCall;
import pivm.simulator.Simulation;
import pivm.simulator.shape.Shape;

class FolderCommitsTest {
  @TempDir Path home;
  private Simulation simulation;
  private GitFolder git;
  private InProcess pivm;

  @BeforeEach
  void start() throws Exception {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(200), Shape.HOMELAB);
    git = GitFolder.in(home.resolve("lab"));
    git.run("config", "user.useConfigOnly", "true");
    git.run("config", "user.email", "anna@example.org");
    git.run("config", "user.name", "Anna");
    pivm = in(git.folder());
  }

  private InProcess in(Path folder) {
    return InProcess.in(folder)
        .with(
            InProcess.over(
                simulation,
                "PIVM_ACTOR",
                "human",
                "PIVM_SETUP_STATE_DIR",
                home.resolve("state").toString(),
                "GIT_CONFIG_NOSYSTEM",
                "1"));
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private String done(String line) {
    InProcess.Result result = pivm.run(line.split(" "));
    assertThat(result.exit()).as("%s: %s", line, result).isEqualTo(ExitCode.DONE);
    return result.screen();
  }

  private void revertingFolder() {
    done("init --no-git --storage " + Shape.HOMELAB.diskStorage());
    done("config set manual_changes revert");
    done("import");
  }

  private void switchedFolder() {
    revertingFolder();
    done("config set manual_changes keep");
    assertThat(done("apply --yes")).containsIgnoringCase("committed as");
  }

  @Test
  void theLogTellsWhatWasDone() throws Exception {
    switchedFolder();
    for (String line :
        List.of(
            "guest set wiki cores=3 --apply --yes",
            "undo --yes",
            "snapshot wiki before --yes",
            "pool add web --apply --yes",
            "backup-job set nightly schedule=03:30 --apply --yes",
            "apply --yes")) {
      done(line);
      assertThat(git.run("status", "--porcelain")).as(line).isEmpty();
    }
    assertThat(git.run("log", "--reverse", "--format=%s").lines())
        .containsExactly(
            "Add the manifests",
            "Change wiki (101): cores 1 → 3",
            "Change wiki (101): cores 3 → 1",
            "Add web in pools",
            "Change nightly in backup jobs: schedule 03:30");
  }

  @Test
  void aValueThatIsEditedAgainWhileItIsPlannedStaysOutOfTheCommit() throws Exception {
    switchedFolder();
    Path file = git.folder().resolve("compute/guest/proxmox_dsc_state.json");
    simulation
        .cluster()
        .intercept((request, answer) -> {
          // Only the review of a step asks for these, so the manifest has been read by now.
          if (request.path().endsWith("/101/snapshot")) {
            try {
              SafeFile.write(file, Files.readString(file).replace("777", "888"));
            } catch (IOException failed) {
              throw new UncheckedIOException(failed);
            }
          }
          return answer.apply(request);
        });

    done("guest set wiki swap=777 --apply --yes");

    assertThat(file).content().contains("888");
    assertThat(git.run("show", "HEAD:compute/guest/proxmox_dsc_state.json")).doesNotContain("888");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void filesThatWindowsHasSavedAreEditedAndCommitted(String charset) throws Exception {
    switchedFolder();
    for (String name : List.of("variables.json", "compute/guest/proxmox_dsc_state.json")) {
      Path file = git.folder().resolve(name);
      Files.writeString(file, "\uFEFF" + Files.readString(file), Charset.forName(charset));
    }
    git.commit("Save with a byte order mark");

    done("guest set wiki cores=3 --apply --yes");

    assertThat(git.run("log", "-1", "--format=%s")).contains("Change wiki (101): cores 1 → 3");
    assertThat(git.run("status", "--porcelain")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {".", "infra/my lab"})
  void unappliedEditsAndTheIndexStay(String place) throws Exception {
    git.write(place + "/README", "mine\n");
    git.commit("Begin");
    pivm = in(git.folder().resolve(place).normalize());
    switchedFolder();
    done("guest set wiki cores=3");
    git.write("notes.txt", "staged\n");
    git.run("add", "-A");
    done("pool add web");
    git.write(place + "/README", "edited\n");
    done("guest set wiki swap=96 --apply --yes");
    assertThat(lines("show")).singleElement().asString().contains("\"swap\": 96");
    assertThat(lines("diff", "--cached"))
        .hasSize(2)
        .anyMatch(line -> line.contains("\"cores\": 3"))
        .contains("+staged");
    assertThat(lines("diff")).contains("+edited").noneMatch(line -> line.contains("swap"));
    assertThat(git.run("status", "--porcelain", "-uall")).contains("pools.json");
  }

  private List<String> lines(String... command) throws Exception {
    return git.run(command).lines().filter(line -> line.matches("\\+[^+].*")).toList();
  }

  @Test
  void aRunCountsWithoutItsCommitAndTheNextApplyMakesUpForIt() throws Exception {
    switchedFolder();
    git.write(".git/hooks/pre-commit", "#!/bin/sh\necho not on Sundays; exit 1\n");
    Path hook = git.folder().resolve(".git/hooks/pre-commit");
    assertThat(hook.toFile().setExecutable(true)).isTrue();
    assertNotCommitted(11, "not on Sundays");
    Files.delete(hook);
    git.write(".git/MERGE_HEAD", git.head());
    assertNotCommitted(12, "a merge is in progress");
    Files.delete(git.folder().resolve(".git/MERGE_HEAD"));
    git.run("checkout", "-q", "--detach");
    assertNotCommitted(13, "no branch");
    git.run("checkout", "-q", "main");
    git.write(".git/index.lock", "");
    assertNotCommitted(14, "index.lock");
    Files.delete(git.folder().resolve(".git/index.lock"));
    git.run("config", "--unset", "user.email");
    git.run("config", "user.useConfigOnly", "true");
    assertNotCommitted(15, "user.email");
    git.run("config", "--remove-section", "user");
    done("apply --yes");
    assertThat(git.run("status", "--porcelain")).isEmpty();
    assertThat(lines("show")).singleElement().asString().contains("\"swap\": 15");
  }

  @Test
  void whatAHookAddsIsNotStagedForRemoval() throws Exception {
    git.write(
        ".git/hooks/pre-commit",
        "#!/bin/sh\necho | tee -a log variables.json; git add log variables.json\n");
    assertThat(git.folder().resolve(".git/hooks/pre-commit").toFile().setExecutable(true)).isTrue();
    switchedFolder();
    assertThat(git.run("status", "--porcelain")).isEmpty();
  }

  @Test
  void pendingValuesAndPartsOfValuesAreCommitted() throws Exception {
    switchedFolder();
    var root = new SimulatedProxmox(simulation.cluster(), null);
    String wiki = "/nodes/pve-1/lxc/101/config";
    String card = root.call(ApiCall.get(wiki)).asObject().text("net0");
    root.call(ApiCall.put(wiki).with("net0", card + ",tag=7,firewall=1"));
    root.call(ApiCall.put("/nodes/pve-1/qemu/106/config").with("cores", 3));
    assertThat(pivm.run("apply", "--yes").screen()).containsIgnoringCase("committed as");
    assertThat(git.run("show")).contains("tag=7", "\"cores\": 3").doesNotContain("firewall=1");
    assertThat(git.run("status", "--porcelain")).isEmpty();

    done("guest set wiki net0.tag=8");
    done("guest set docker cores=1");
    assertThat(pivm.run("guest set docker numa=1 --apply --yes".split(" ")).screen())
        .contains("restart");
    assertThat(git.run("log", "-1", "--format=%s"))
        .contains("numa")
        .doesNotContain("cores", "wiki");
    assertThat(lines("diff")).hasSize(2);
  }

  @Test
  void theFoldersOtherFilesAreCommittedWithoutSecrets() throws Exception {
    switchedFolder();
    done("cluster accept --yes");
    git.write("recipients.txt", "# none yet\n");
    done("config set setup.REPO_URL=https://anna:hunter2@git.invalid/lab");
    assertThat(done("apply --yes")).contains("variables.json is not committed");
    assertThat(git.run("status", "--porcelain").strip()).isEqualTo("M variables.json");
    assertThat(git.run("ls-files")).contains("cluster/identity.json");
    assertThat(done("guest set wiki description=password:hunter2 --apply --yes"))
        .contains("101 is not committed");
    assertThat(git.run("log", "-p")).doesNotContain("hunter2");
  }

  @Test
  void whatMayBeASecretStaysOutOfCommits() throws Exception {
    switchedFolder();
    done("config set notifications.webhook=https://ntfy.invalid/hunter2");
    done("config set notifications.events=backup");
    done(
        "notification-target add chat type=webhook method=post --apply --yes"
            + " url=https://chat.invalid/in/hunter2aaaaaaaaaaaaaaaaaaaa");
    done("guest set wiki env=TS_AUTHKEY=hunter2 restart=allowed --apply --yes");
    git.write("cluster/pools.json", "// root password: hunter2\n{\"pools\": []}\n");
    assertThat(done("apply --yes"))
        .contains("variables.json is not", "101 is not", "chat is not", "pools.json is not");
    assertThat(git.run("log", "-p")).doesNotContain("hunter2");
  }

  @Test
  void notesWithAPasswordAreMaskedInPlansAndComeBackWhole() {
    switchedFolder();
    done("guest set wiki description=password:hunter2 --apply --yes");
    done("guest set wiki description=gone");
    assertThat(pivm.run("plan", "--output", "markdown").screen())
        .contains("gone")
        .doesNotContain("hunter2");
    done("apply --yes");
    done("undo --yes");
    assertThat(done("guest show wiki --output json")).contains("password:hunter2");
    var variables = new HashMap<>(pivm.environment());
    variables.put("PIVM_ACTOR", "assistant");
    assertThat(pivm.with(variables).run("guest", "show", "wiki", "--output", "json").screen())
        .contains("password:(hidden)")
        .doesNotContain("hunter2");
  }

  @Test
  void aTimerPrintsNoPasswordFromUndeclaredNotes() {
    switchedFolder();
    done("guest set wiki others=report --apply --yes");
    simulation
        .cluster()
        .change(cluster ->
            cluster.guests().stream()
                .filter(guest -> guest.name().equals("wiki"))
                .forEach(guest -> guest.config().put("description", "password: hunter2")));
    var variables = new HashMap<>(pivm.environment());
    variables.put("PIVM_ACTOR", "timer");
    for (String line : List.of("apply guests --yes", "plan --json", "plan wiki")) {
      assertThat(pivm.with(variables).run(line.split(" ")).screen())
          .as(line)
          .containsPattern("description|notes")
          .doesNotContain("hunter2");
    }
  }

  private void assertNotCommitted(int swap, String reason) throws Exception {
    String head = git.head();
    assertThat(done("guest set wiki swap=" + swap + " --apply --yes"))
        .contains("Verified", "proxmox_dsc_state.json are saved but not committed", reason);
    assertThat(git.head()).isEqualTo(head);
    assertThat(lines("diff", "--cached")).isEmpty();
    assertThat(lines("diff")).singleElement().asString().contains("\"swap\": " + swap);
  }

  @Test
  void aRevertingFolderAndAnUnrelatedRepositoryGetNoCommit() throws Exception {
    git.commit("Begin");
    String head = git.head();
    revertingFolder();
    done("guest set wiki cores=3 --apply --yes");
    pivm = in(Files.createDirectory(git.folder().resolve("untracked")));
    done("init --no-git --import --storage " + Shape.HOMELAB.diskStorage());
    assertThat(done("guest set wiki cores=2 --apply --yes")).doesNotContain("commit");
    assertThat(git.head()).isEqualTo(head);
  }
}
