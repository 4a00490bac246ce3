package pivm.cli.gitops;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.cli.fixture.FollowedScene;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.manifest.edit.SectionEditor;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.state.FirewallFiles;
import pivm.simulator.state.Pool;

/** The agent applies commits within the safety rails, and nothing else. */
@Tag("user")
class GitopsTest extends FollowedScene {
  @Test
  void eachCommitIsAppliedOnceAndToldOnce() throws Exception {
    commit("Give it room", memory(100, 640));
    follow();
    assertThat(memoryOf(100)).isEqualTo("512");
    assertThat(look(ExitCode.DONE).out()).contains("\"Give it room\"", "640");
    assertThat(memoryOf(100)).isEqualTo("640");

    commit("More", memory(100, 768));
    look(ExitCode.DONE);
    assertThat(memoryOf(100)).isEqualTo("768");
    assertThat(pivm().run("gitops", "status").out())
        .contains("\"More\"", git.head().substring(0, 7));
    assertThat(pivm().run("history").out()).contains("commit:" + git.head().substring(0, 7));
  }

  /**
   * Merge commits created by a git server don't contain the author, and squashed ones have a new
   * id.
   */
  @ParameterizedTest
  @ValueSource(strings = {"--no-ff -m Merge", "--squash"})
  void theHistoryNamesWhoAskedForAMergedProposal(String way) throws Exception {
    commit("Begin", memory(100, 512));
    follow();
    look(ExitCode.DONE);
    String proposed = pivm().run("gitops", "propose", "100", "memory=768").out();
    var words = new ArrayList<>(List.of("merge", "-q"));
    words.addAll(List.of(way.split(" ")));
    words.add(proposed.replaceFirst("(?s).*as branch (\\S+)\\..*", "$1"));
    git.run(words.toArray(new String[0]));
    git.commit("More for it");
    look(ExitCode.DONE);
    assertThat(memoryOf(100)).isEqualTo("768");
    assertThat(pivm().run("history").out())
        .contains(
            "commit:"
                + git.run("log", "-1", "--first-parent", "--format=%H", "compute").substring(0, 7)
                + " for "
                + System.getProperty("user.name"));
  }

  /**
   * Users with push access can write any name into a commit, and into a branch that looks like
   * PIVM's.
   */
  @Test
  void aNameThatACommitClaimsIsNotTold() throws Exception {
    commit("Begin", memory(100, 512));
    follow();
    look(ExitCode.DONE);
    pivm().run("gitops", "propose", "100", "memory=640");
    commit("More\n\nRequested-by: human:mara@pam", memory(100, 768));
    look(ExitCode.DONE);
    assertThat(memoryOf(100)).isEqualTo("768");
    assertThat(pivm().run("history").out())
        .contains("commit:" + git.head().substring(0, 7))
        .doesNotContain("mara");
  }

  @Test
  void anotherMachineIsSentToTheAgentAndCanEndWhatALostOneLeft() throws Exception {
    commit("Begin", memory(100, 512));
    follow();
    var variables = new HashMap<>(environment());
    variables.put("PIVM_SETUP_STATE_DIR", folder.resolve("other-state").toString());
    InProcess other = InProcess.in(git.folder()).with(variables);
    commit("More", memory(100, 640));
    assertThat(other.run("apply", "--yes").err()).contains("where the git agent runs");
    assertThat(other.run("gitops", "suspend").err())
        .contains("isn't on this machine", "--agent-gone");
    assertThat(other.run("gitops", "disable", "--yes").exit()).isEqualTo(ExitCode.FAILED);
    assertThat(other.run("gitops", "disable", "--agent-gone", "--yes").exit())
        .isEqualTo(ExitCode.DONE);
    other.run("apply", "--yes");
    assertThat(memoryOf(100)).isEqualTo("640");
  }

  @Test
  void whatLostQuorumCutOffIsDoneOnceTheClusterHasItAgain() throws Exception {
    commit("Two", memory(100, 640), memory(102, 640));
    follow();
    simulation
        .cluster()
        .intercept((request, answer) -> {
          if (request.path().endsWith("/config") && !request.method().equals("GET")) {
            simulation.cluster().change(cluster -> cluster.loseQuorum(true));
          }
          return answer.apply(request);
        });
    assertThat(pivm().run("gitops", "run", "--once").exit()).isNotEqualTo(ExitCode.DONE);
    assertThat(memoryOf(100) + memoryOf(102)).isEqualTo("512512");

    simulation.cluster().intercept((request, answer) -> answer.apply(request));
    simulation.cluster().change(cluster -> cluster.loseQuorum(false));
    look(ExitCode.DONE);
    assertThat(memoryOf(100) + memoryOf(102)).isEqualTo("640640");
  }

  @Test
  void aCommitCreatesAPoolButOnlyAPersonRemovesItAndAManualChangeIsDrift() throws Exception {
    git.write(
        "cluster/pools.json",
        "{\"others\": \"report\", \"pools\": [{\"id\": \"shop\", \"comment\": \"a\"}]}");
    commit("A pool");
    simulation.cluster().change(cluster -> cluster.pools().put("other", new Pool()));
    follow();
    assertThat(look(ExitCode.DONE).out()).contains("is applied: shop created");

    simulation
        .cluster()
        .change(cluster -> Objects.requireNonNull(cluster.pools().get("shop")).comment("b"));
    assertThat(look(ExitCode.DIFFERENCES).out())
        .contains("1 object differs", "pivm gitops reset pools", "comment b → a");
    run(ExitCode.DONE, "gitops", "reset", "pools", "--yes");
    look(ExitCode.DONE);
    assertThat(run(ExitCode.DONE, "import", "storages").out()).contains("import-4-storages");

    git.write("cluster/pools.json", "{\"pools\": [{\"id\": \"shop\", \"state\": \"absent\"}]}");
    git.commit("No pool");
    assertThat(pivm().run("gitops", "run", "--once").out()).contains("needs approval for 1 change");
    boolean kept = simulation.cluster().with(cluster -> cluster.pools().containsKey("shop"));
    assertThat(kept).isTrue();
  }

  @Test
  void whatSomebodyChangedByHandIsNoBusinessOfTheNextCommit() throws Exception {
    commit("Two", memory(100, 640), memory(102, 640));
    follow();
    look(ExitCode.DONE);
    simulation
        .cluster()
        .change(cluster ->
            cluster.guests().stream()
                .filter(guest -> guest.vmid() == 102)
                .forEach(guest -> guest.config().put("memory", "900")));

    commit("One of them", memory(100, 768), memory(102, 640));
    look(ExitCode.DONE);
    assertThat(memoryOf(100)).isEqualTo("768");
    assertThat(memoryOf(102)).isEqualTo("900");

    assertThat(look(ExitCode.DIFFERENCES).out())
        .contains("pivm gitops reset 102", "memory", "900", "(by an unknown user, seen since")
        .containsPattern("seen since \\d+ \\w{3} \\d\\d:\\d\\d\\)");
    assertThat(memoryOf(102)).isEqualTo("900");
    git.commit("Nothing of this cluster");
    assertThat(look(ExitCode.DIFFERENCES).out()).contains("1 guest differs from git");
    assertThat(pivm().run("gitops", "reset", "102", "--yes").exit()).isEqualTo(ExitCode.DONE);
    assertThat(memoryOf(102)).isEqualTo("640");
    look(ExitCode.DONE);
  }

  @Test
  void outsideAFolderOfManifestsTheFollowedCommitCounts() throws Exception {
    commit("One", memory(100, 640));
    follow();
    look(ExitCode.DONE);
    byHand(100, 900);

    assertThat(pivm().run("status").out()).contains("1 guest differs from git");
    InProcess.Result planned = pivm().run("plan");
    assertThat(planned.out()).contains("memory 900 → 640 MiB");
    assertThat(planned.err()).contains("Next: pivm drift").doesNotContain("pivm apply");
    InProcess clone = new InProcess(git.folder(), pivm().environment(), Terminal.none(), "");
    assertThat(clone.run("plan").err()).contains("Next: commit and push it");
    assertThat(pivm().run("guest", "list", "--declared").out()).contains("ct100");
    assertThat(pivm().run("guest", "show", "100").out()).contains("differs from git");
    assertThat(pivm().run("guest", "hold", "100").out()).contains("Guest 100 is held");
    assertThat(pivm().run("status").out()).startsWith("1 guest is held.");
  }

  @Test
  void aGuestIsSetBackOnceADayWhereSettingsSaySo() throws Exception {
    commit("Two", memory(100, 640), memory(102, 640));
    follow();
    look(ExitCode.DONE);
    Path settings = folder.resolve("state/gitops/variables.json");
    Files.writeString(
        settings,
        SectionEditor.set(Files.readString(settings), "gitops", "correct", Json.of("102")));
    byHand(100, 900);
    byHand(102, 900);
    assertThat(look(ExitCode.DONE).out()).contains("is applied again after a manual change");
    assertThat(memoryOf(102)).isEqualTo("640");
    assertThat(memoryOf(100)).isEqualTo("900");

    byHand(102, 900);
    assertThat(look(ExitCode.DIFFERENCES).out()).contains("2 guests differ");
    assertThat(memoryOf(102)).isEqualTo("900");
  }

  @Test
  void whatAPersonAppliesDuringASuspensionIsNotSetBack() throws Exception {
    commit("One", memory(102, 640));
    follow();
    look(ExitCode.DONE);
    Path settings = folder.resolve("state/gitops/variables.json");
    Files.writeString(
        settings,
        SectionEditor.set(Files.readString(settings), "gitops", "correct", Json.of("all")));
    look(ExitCode.DONE);
    pivm().run("gitops", "suspend", "--for", "2h");
    var clone = new InProcess(git.folder(), pivm().environment(), Terminal.none(), "");
    Path manifest = git.folder().resolve(ResourceKinds.GUESTS.path());
    Files.writeString(manifest, Files.readString(manifest).replace("640", "768"));
    InProcess.Result applied = clone.run("apply", "--yes");
    assertThat(memoryOf(102)).as(applied.toString()).isEqualTo("768");
    pivm().run("gitops", "resume");

    look(ExitCode.DIFFERENCES);
    assertThat(memoryOf(102)).isEqualTo("768");
  }

  @Test
  void whatIsLostNeedsAPersonAndHoldsUpNothingElse() throws Exception {
    commit("Both", memory(100, 640), memory(102, 640));
    follow();
    look(ExitCode.DONE);
    commit("One goes", CONTAINER.formatted(100, "\"state\": \"absent\""), memory(102, 768));
    InProcess.Result asks = look(ExitCode.UNCONFIRMED);
    assertThat(memoryOf(100)).isEqualTo("640");
    assertThat(memoryOf(102)).isEqualTo("768");

    Matcher id = Pattern.compile("pivm approve ([0-9a-f]{12})").matcher(asks.out());
    assertThat(id.find()).as(asks.toString()).isTrue();
    InProcess person = pivm().on(new Terminal(true, true, true, 120, false));
    InProcess.Result approved =
        new InProcess(folder, person.environment(), person.terminal(), "ct100\n")
            .run("approve", id.group(1));
    assertThat(approved.exit()).as(approved.toString()).isEqualTo(ExitCode.DONE);
    look(ExitCode.DONE);
    assertThat(memoryOf(100)).isEqualTo("gone");
  }

  private void approve(InProcess.Result asks) {
    Matcher id = Pattern.compile("pivm approve ([0-9a-f]{12})").matcher(asks.out());
    assertThat(id.find()).as(asks.toString()).isTrue();
    InProcess person = pivm().on(new Terminal(true, true, true, 120, false));
    InProcess.Result approved =
        new InProcess(folder, person.environment(), person.terminal(), "ct100\n")
            .run("approve", id.group(1));
    assertThat(approved.exit()).as(approved.toString()).isEqualTo(ExitCode.DONE);
  }

  @Test
  void whatIsApprovedDoesNotWaitForWhatALaterCommitAdds() throws Exception {
    String absent = "\"state\": \"absent\"";
    commit("First", memory(100, 640), memory(102, 640));
    follow();
    look(ExitCode.DONE);
    commit("Retire one", CONTAINER.formatted(100, absent), memory(102, 640));
    approve(look(ExitCode.UNCONFIRMED));
    commit("Retire both", CONTAINER.formatted(100, absent), CONTAINER.formatted(102, absent));
    assertThat(look(ExitCode.UNCONFIRMED).out()).contains("needs approval for 1 change", "102");
    assertThat(memoryOf(100)).isEqualTo("gone");
    assertThat(memoryOf(102)).isEqualTo("640");
  }

  @Test
  void aPersonGoesOnFromAnyCommitOfTheBranch() throws Exception {
    commit("First", memory(100, 640));
    follow();
    look(ExitCode.DONE);
    git.run("commit", "-q", "--amend", "-m", "Rewritten");
    String rewritten = git.head();
    commit("Next", memory(100, 768));
    look(ExitCode.BAD_MANIFEST);
    assertThat(pivm().run("gitops", "resume", "1234567").err())
        .contains("not a commit on branch main");
    assertThat(pivm().run("gitops", "resume", rewritten.substring(0, 7)).exit())
        .isEqualTo(ExitCode.DONE);
    look(ExitCode.DONE);
    assertThat(memoryOf(100)).isEqualTo("768");
  }

  @Test
  void programsReadEachStatusAsJson() throws Exception {
    commit("First", memory(100, 640));
    follow();
    Json status = JsonText.read(pivm().run("gitops", "run", "--once", "--json").out());
    assertThat(status.asObject().text("state")).isEqualTo("applied");
    assertThat(status.asObject().text("sentence")).contains("First");
  }

  @Test
  void manifestsFromElsewhereAreOnlyPlannedMeanwhile() throws Exception {
    commit("First", memory(100, 640));
    follow();
    look(ExitCode.DONE);
    Path other = Files.createDirectories(folder.resolve("other/compute/guest"));
    Files.writeString(other.resolve("proxmox_dsc_state.json"), "[" + memory(100, 1024) + "]\n");
    InProcess elsewhere =
        new InProcess(folder.resolve("other"), pivm().environment(), Terminal.none(), "");
    assertThat(elsewhere.run("plan").out()).contains("1 GiB");
    InProcess.Result refused = elsewhere.run("apply", "--yes");
    assertThat(refused.exit()).isEqualTo(ExitCode.BLOCKED);
    assertThat(refused.err()).contains("this cluster follows git", "pivm gitops suspend");
    assertThat(memoryOf(100)).isEqualTo("640");

    assertThat(pivm().run("gitops", "suspend", "--for", "2h").exit()).isEqualTo(ExitCode.DONE);
    assertThat(elsewhere.run("apply", "--yes").exit()).isEqualTo(ExitCode.DONE);
    commit("Waits", memory(100, 768));
    assertThat(look(ExitCode.DONE).out()).contains("Suspended by", "1 commit waits");
    assertThat(memoryOf(100)).isEqualTo("1024");
    pivm().run("gitops", "resume");
    look(ExitCode.DONE);
    assertThat(memoryOf(100)).isEqualTo("768");
  }

  @Test
  void twoAgentsOfOneClusterMakeEachGuestOnce() throws Exception {
    commit(
        "Three",
        "{\"type\": \"lxc\", \"vmid\": \"401-403\", \"hostname\": \"web-{vmid-400}\", \"memory\":"
            + " 256, \"template\": \"local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst\","
            + " \"storage\": \"local-lvm:4\"}");
    follow();
    var other = new HashMap<>(pivm().environment());
    other.put("PIVM_SETUP_STATE_DIR", folder.resolve("other").toString());
    InProcess second = pivm().with(Map.copyOf(other));
    second.run("gitops", "enable", git.folder().toString(), "--yes");
    try (var both = Executors.newFixedThreadPool(2)) {
      both.execute(() -> pivm().run("gitops", "run", "--once"));
      both.execute(() -> second.run("gitops", "run", "--once"));
    }
    pivm().run("gitops", "run", "--once");
    assertThat(pivm().run("gitops", "status").out()).contains("is applied");
    assertThat(second.run("gitops", "run", "--once").out()).contains("is applied");
    long creations =
        simulation
            .cluster()
            .with(cluster ->
                cluster.tasks().all().stream()
                    .filter(task -> task.type().equals("vzcreate"))
                    .count());
    assertThat(creations).isEqualTo(3);
  }

  @Test
  void aManualChangeToTheClustersFirewallIsDrift() throws Exception {
    git.write("cluster/firewall.json", "{\"rules\": [\"IN SSH(ACCEPT)\"]}");
    commit("A rule");
    follow();
    look(ExitCode.DONE);

    simulation
        .cluster()
        .loadFirewall(FirewallFiles.CLUSTER, "[RULES]\nIN Telnet(ACCEPT)\nIN SSH(ACCEPT)\n");
    assertThat(look(ExitCode.DIFFERENCES).out())
        .contains("1 object differs", "pivm gitops reset firewall", "Telnet");
    run(ExitCode.DONE, "gitops", "reset", "firewall", "--yes");
    look(ExitCode.DONE);
  }

  @Test
  void aShellWithoutAConnectionFindsTheFollowedCluster() throws Exception {
    commit("Both", memory(100, 512), memory(102, 640));
    follow();
    commit("One goes", CONTAINER.formatted(100, "\"state\": \"absent\""), memory(102, 640));
    String id =
        look(ExitCode.UNCONFIRMED).out().replaceFirst("(?s).*pivm approve (\\w{12}).*", "$1");
    var bare = new HashMap<>(pivm().environment());
    bare.keySet().removeAll(List.of("PIVM_ENDPOINT", "PIVM_FINGERPRINT"));

    for (String command :
        List.of(
            "status",
            "nodes",
            "node show pve-1",
            "storages",
            "health",
            "backups",
            "reach 100",
            "who-can 100",
            "changes",
            "next-id",
            "resume",
            "approve",
            "doctor",
            "network plan",
            "images list",
            "update containers --dry-run",
            "update hosts --dry-run",
            "node maintenance pve-1 --dry-run",
            "cluster shutdown --dry-run")) {
      InProcess.Result result = pivm().with(bare).run(command.split(" "));
      assertThat(result.toString()).as(command).doesNotContain("No connection");
      assertThat(result.exit()).as(command + result).isNotEqualTo(ExitCode.WRONG_USAGE);
    }
    var inClone =
        new InProcess(git.folder(), bare, new Terminal(true, true, true, 120, false), "ct100\n");
    assertThat(inClone.run("plan").err()).contains("--cluster default");
    assertThat(inClone.run("approve", id).toString()).contains("Approved for the next apply");
    look(ExitCode.DONE);
    assertThat(memoryOf(100)).isEqualTo("gone");
  }

  @Test
  void aPlanOfAnAgentOnANodeIsApprovedAsAdvised(@TempDir Path node) throws Exception {
    var variables = new HashMap<>(pivm().environment());
    variables.put("PIVM_SIMULATOR", String.valueOf(simulation.offerRoot(node.resolve("sim"))));
    InProcess shell = pivm().with(variables);
    String pmxcfs = simulation.clusterFilesystem(node.resolve("pve")).toString();
    commit("First", memory(100, 640));
    shell.run("gitops", "enable", git.folder().toString(), "--yes", "--pmxcfs", pmxcfs);
    shell.run("gitops", "run", "--once");
    commit("Retire it", CONTAINER.formatted(100, "\"state\": \"absent\""));
    InProcess.Result asks = shell.run("gitops", "run", "--once");
    Matcher id = Pattern.compile("pivm approve ([0-9a-f]{12})").matcher(asks.out());
    assertThat(id.find()).as(asks.toString()).isTrue();

    InProcess.Result approved =
        new InProcess(folder, variables, new Terminal(true, true, true, 120, false), "ct100\n")
            .run("approve", id.group(1));
    assertThat(approved.exit()).as(approved.toString()).isEqualTo(ExitCode.DONE);
  }

  @Test
  void aPasswordIsNotProposed() throws Exception {
    commit("Begin", memory(100, 512));
    follow();
    look(ExitCode.DONE);
    var refused = pivm().run("gitops", "propose", "100", "description=password: hunter2");
    assertThat(refused.exit()).isEqualTo(ExitCode.BLOCKED);
    assertThat(refused.err()).contains("100 seems to hold a password", "Nothing was proposed");
    assertThat(git.run("log", "--all", "-p")).doesNotContain("hunter2");
  }
}
