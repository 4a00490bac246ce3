package pivm.cli.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.fixture.GitFolder;
import pivm.cli.fixture.Typist;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.simulator.LocalSshd;
import pivm.simulator.Simulation;
import pivm.simulator.state.Access;
import pivm.simulator.state.ContainerSystem;
import pivm.simulator.state.User;

/**
 * A machine with a token and ssh does what root on a node does, but gives root to no commit or
 * timer.
 */
@EnabledIf(value = "pivm.simulator.LocalSshd#isInstalled", disabledReason = LocalSshd.MISSING)
@Order(1)
class RootOverSshTest {
  @TempDir Path folder;
  private Simulation simulation;
  private LocalSshd sshd;
  private Path manifests;
  private final Map<String, String> variables = new HashMap<>();

  @BeforeEach
  void start() throws Exception {
    simulation =
        Simulation.start(new Simulation.Options("127.0.0.1", 0, 3, 6, 7, 100, Duration.ZERO));
    sshd = LocalSshd.of(simulation, folder.resolve("sshd"));
    manifests = Files.createDirectories(folder.resolve("manifests"));
    variables.putAll(
        InProcess.over(
            simulation,
            "PIVM_ACTOR",
            "human",
            "PIVM_SETUP_STATE_DIR",
            folder.resolve("state").toString()));
    variables.putAll(sshd.variables());
    done("init --no-git");
    done("import");
  }

  @AfterEach
  void stop() {
    sshd.close();
    simulation.close();
  }

  private InProcess pivm() {
    return InProcess.in(manifests).with(Map.copyOf(variables));
  }

  private String run(String line) {
    return pivm().run(line.split(" ")).toString().replaceAll("\\s+", " ");
  }

  private String done(String line) {
    InProcess.Result result =
        line.endsWith("!")
            ? pivm().confirmed(line.replace("!", " --yes").split(" "))
            : pivm().run(line.split(" "));
    assertThat(result.exit()).as("%s", result).isEqualTo(ExitCode.DONE);
    return result.out();
  }

  private String config(int vmid) {
    return simulation
        .cluster()
        .with(cluster ->
            cluster.guests().stream()
                .filter(one -> one.vmid() == vmid)
                .map(one -> one.config().text())
                .collect(Collectors.joining()));
  }

  @Test
  void updatesNetworksAndRehearsalsShareOneLoginForEachNode() throws Exception {
    done("plan");
    assertThat(sshd.logins()).isEmpty();
    assertThat(done("update containers --yes")).contains("upgraded");
    done("guest backup 102 --yes");
    assertThat(run("rehearse 102 --yes")).contains("started");
    assertThat(run("doctor")).contains("ssh to pve-2 ok through 127.0.0.1");
    assertThat(sshd.logins()).containsExactlyInAnyOrder("pve-1", "pve-2", "pve-3");
    done("network add pve-2/vmbr9 type=bridge");
    done("network apply --seconds 3600 --confirm-when-reachable!");
    assertThat(sshd.logins()).as("a new login confirms it").hasSizeGreaterThan(3);
    done("update hosts pve-2!");
  }

  @Test
  void whatNeedsRootWaitsForAPersonWhileTheRestProceeds() {
    done("guest set 100 features=keyctl=1 restart=allowed");
    done("guest set 102 swap=77");
    variables.put("PIVM_ACTOR", "timer:pivm");
    assertThat(run("apply --yes")).contains("only root may");
    assertThat(config(100)).doesNotContain("keyctl");
    assertThat(config(102)).contains("swap: 77");
    variables.put("PIVM_ACTOR", "assistant:helper");
    assertThat(run("apply --yes --via cli")).contains("can't act as root");
    variables.putAll(Map.of("PIVM_ACTOR", "human", "PIVM_SSH_USER", "none"));
    assertThat(pivm().confirmed("apply", "--yes").err()).contains("pivm setup --ssh");
    assertThat(config(100)).doesNotContain("keyctl");
    variables.remove("PIVM_SSH_USER");
    done("apply!");
    assertThat(config(100)).contains("keyctl=1");
  }

  @Test
  void theNodesSystemsAreReadAtTheSameTime() throws IOException {
    done("sysctl add */vm.swappiness value=10");
    // No node answers until all three have been asked.
    String meeting =
        """
        case $* in *pivm-system-state*)
          echo >>"$0.asked"
          timeout 60 sh -c 'until [ $(wc -l <"$0") -ge 3 ]; do sleep 0.1; done' "$0.asked" || exit 1
        esac
        """;
    sshd.write("bin/ssh", sshd.read("bin/ssh").replace("exec ", meeting + "exec "));

    assertThat(done("plan nodes")).contains("3 sysctls to create");
    assertThat(sshd.read("bin/ssh.asked")).as("one call for each node").hasSize(3);
  }

  @Test
  void aDisabledRootIsNotBlamedOnTheToken() {
    variables.put("PIVM_TOKEN", "ops@pve!t=secret");
    simulation
        .cluster()
        .change(cluster -> {
          Access access = cluster.access();
          access.addUser("ops@pve").tokens().put("t", new User.Token("secret", false, 0, null));
          access.grant(new Access.Entry("/", "user", "ops@pve", "Administrator", true));
          Objects.requireNonNull(access.users().get("root@pam")).enabled(false);
        });
    done("guest set 100 features=keyctl=1 restart=allowed");

    assertThat(pivm().confirmed("apply", "--yes").toString().replaceAll("\\s+", " "))
        .contains("root@pam is disabled")
        .doesNotContain("The token is wrong");
    assertThat(config(100)).doesNotContain("keyctl");
  }

  @Test
  void aCommitCreatesNothingUntilRootApprovesIt() throws Exception {
    done("storage add files type=dir path=/files content=snippets --apply --yes");
    GitFolder git = GitFolder.in(manifests);
    git.commit("First");
    done("gitops enable " + manifests + " --yes");
    done("gitops run --once");
    git.write(
        "compute/guest/docker.json",
        "[{\"type\": \"lxc\", \"vmid\": 500, \"hostname\": \"docker\", \"hook\": \"hook.sh\", \"lxc\": [\"lxc.cap.drop: mknod\"], \"template\": \"local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst\", \"storage\": \"local-lvm:4\", \"options\": {\"features\": \"keyctl=1\", \"mp0\": \"/mnt,mp=/media\"}}]");
    git.write("hook.sh", "#!/bin/sh\n");
    git.commit("Docker");
    String waiting = run("gitops run --once");
    assertThat(waiting).contains("create lxc 500 docker as root");
    assertThat(config(500)).isEmpty();
    assertThat(
            pivm()
                .on(new Terminal(true, true, true, 100, false))
                .run(
                    new Typist(new Typist.Line("Type yes", () -> "yes")),
                    "approve",
                    waiting.replaceFirst(".*pivm approve (\\w+).*", "$1"))
                .toString())
        .contains(
            "mp0=/mnt,mp=/media", "1 | #!/bin/sh", "lxc.cap.drop: mknod", "applied as root@pam");
    assertThat(config(500)).contains("keyctl=1", "mp=/media", "hookscript", "lxc.cap.drop");
    assertThat(done("gitops run --once")).doesNotContain("approval");
    git.write(
        "compute/guest/docker.json",
        Files.readString(manifests.resolve("compute/guest/docker.json"))
            .replace("mknod", "sys_time"));
    git.commit("Only a raw line");
    assertThat(run("gitops run --once")).contains("change lxc 500 docker as root");
    assertThat(config(500)).doesNotContain("sys_time");
  }

  @Test
  void rootsOwnConnectionAlsoSendsWhatItApprovesOfACommit() throws Exception {
    GitFolder git = GitFolder.in(manifests);
    git.commit("First");
    done("gitops enable " + manifests + " --yes");
    done("gitops run --once");
    git.write(
        "compute/guest/docker.json",
        """
        [{"type": "lxc", "vmid": 500, "hostname": "docker", "storage": "local-lvm:4",
          "template": "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst",
          "options": {"features": "keyctl=1"}}]
        """);
    git.commit("Docker");
    String id = run("gitops run --once").replaceFirst(".*pivm approve (\\w+).*", "$1");
    assertThat(
            pivm()
                .on(new Terminal(true, true, true, 100, false))
                .run(new Typist(new Typist.Line("Type yes", "yes")), "approve", id, "--via", "cli")
                .toString())
        .contains("keyctl=1", "applied as root@pam");
    assertThat(done("gitops run --once")).doesNotContain("approval");
  }

  @Test
  void aCommitsScriptOnlyRunsInThePrivilegedCloneOnceRootHasReadIt() throws Exception {
    String added =
        done(
            "guest add 510 type=lxc hostname=open template=local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst storage=local-lvm:4 state=stopped options.unprivileged=0 --apply --yes --via cli");
    assertThat(added).contains(", privileged.");
    GitFolder git = GitFolder.in(manifests);
    git.commit("First");
    done("gitops enable " + manifests + " --yes");
    done("gitops run --once");
    git.write(
        "compute/guest/copy.json",
        "[{\"type\": \"lxc\", \"vmid\": 511, \"hostname\": \"copy\", \"template\": \"510\", \"state\": \"running\", \"setup\": {\"script\": \"s.sh\"}}]");
    git.write("s.sh", "echo hello\n");
    git.commit("Copy");
    String waiting = run("gitops run --once");
    assertThat(waiting).contains("create lxc 511 copy as root").doesNotContain("hello");
    assertThat(config(511)).isEmpty();
    assertThat(
            pivm()
                .on(new Terminal(true, true, true, 100, false))
                .run(
                    new Typist(new Typist.Line("Type yes", () -> "yes")),
                    "approve",
                    waiting.replaceFirst(".*pivm approve (\\w+).*", "$1"))
                .toString())
        .contains("run its setup in a privileged container", "1 | echo hello", "applied as root");
    assertThat(done("gitops run --once")).doesNotContain("approval");
  }

  @Test
  void aShellOnAnotherClusterChangesNothing() throws Exception {
    sshd.write(
        "pve-1/pve-root-ca.pem", "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n");
    String before = config(100);
    for (String line :
        List.of(
            "update containers --yes",
            "update hosts --yes",
            "guest set 100 swap=77 --apply --yes",
            "pool add lab --apply --yes",
            "setup --ssh " + sshd.host(1))) {
      assertThat(run(line)).as(line).contains("another cluster").doesNotContain("exit=DONE");
    }
    assertThat(config(100)).isEqualTo(before);
  }

  @Test
  void aTokenStaysEnoughWhileTheLoginIsRefused() throws Exception {
    sshd.write("authorized", "");
    assertThat(run("guest set 100 swap=77 --apply --yes")).contains("exit=DONE");
    assertThat(run("update hosts --yes")).contains("refuses the login").doesNotContain("exit=DONE");
  }

  @Test
  void aSavedLoginGetsSshAfterwards() {
    variables
        .keySet()
        .removeAll(List.of("PIVM_ENDPOINT", "PIVM_TOKEN", "PIVM_FINGERPRINT", "PIVM_SSH_HOSTS"));
    variables.putAll(Map.of("HOME", folder.toString(), "PASSWORD", Simulation.PASSWORD));
    done(
        "login "
            + simulation.endpoint()
            + " --fingerprint "
            + simulation.fingerprint()
            + " --password env:PASSWORD --folder none");
    assertThat(run("setup --ssh " + sshd.host(1)))
        .contains("pve-2: through", "root on the whole cluster");
    done("guest set 102 features=keyctl=1 --apply --yes --via cli");
    assertThat(config(102)).contains("keyctl=1");

    done("guest hold 102");
    done("guest release 102");
    done("logout");
    assertThat(folder.resolve("sshd/pve-1/priv/pivm")).doesNotExist();
  }

  @Test
  void anUpdateThatLeavesOutABlockedNodeIsOnlyPartlyDone() throws Exception {
    simulation
        .cluster()
        .change(cluster -> cluster.node("pve-1").system().trouble(ContainerSystem.Trouble.BROKEN));
    Files.writeString(
        Files.createDirectories(manifests.resolve("compute/host"))
            .resolve("proxmox_autoupdate.json"),
        "{\"reboot\": \"never\"}");

    assertThat(run("update hosts pve-1 pve-2 --yes"))
        .contains("pve-2 updated", "was interrupted", "PARTLY_DONE");
  }
}
