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
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.ApiCall;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.config.Kind;

/** A laptop and a node, each with its own manifests, give the same answer. */
class LaptopAndNodeTest {
  @TempDir Path folder;
  private Simulation simulation;
  private InProcess laptop;
  private InProcess node;
  private int edits;

  @BeforeEach
  void start() throws IOException {
    simulation =
        Simulation.start(new Simulation.Options("127.0.0.1", 0, 2, 2, 7, 100, Duration.ZERO));
    laptop =
        machine(
            "laptop",
            InProcess.over(simulation, "PIVM_SETUP_STATE_DIR", folder.resolve("home").toString()));
    node = machine("node", InProcess.asNode(simulation, folder));
  }

  @AfterEach
  void stop() {
    simulation.close();
  }

  private InProcess machine(String name, Map<String, String> variables) throws IOException {
    InProcess machine =
        as("human", InProcess.in(Files.createDirectories(folder.resolve(name))).with(variables));
    done(machine, "init --no-git");
    done(machine, "config set manual_changes revert");
    done(machine, "import");
    return machine;
  }

  private static InProcess as(String actor, InProcess machine) {
    return with(machine, Map.of("PIVM_ACTOR", actor));
  }

  private static InProcess with(InProcess machine, Map<String, String> more) {
    var all = new HashMap<>(machine.environment());
    all.putAll(more);
    return machine.with(all);
  }

  private String run(InProcess machine, String line) {
    simulation.mirror();
    return machine.confirmed(line.split(" ")).toString().replaceAll("\\s+", " ");
  }

  private String done(InProcess machine, String line) {
    String result = run(machine, line);
    assertThat(result).as(line).contains("exit=DONE");
    return result;
  }

  private Path nodesFile(String name) {
    return folder.resolve("pve/priv/pivm").resolve(name);
  }

  @Test
  void onlyTheNodeKeepsItsRecordsInTheClusterFileSystem() {
    done(laptop, "guest hold 100");
    assertThat(nodesFile("consents.json")).doesNotExist();
    done(node, "guest hold 101");
    assertThat(nodesFile("consents.json")).content().contains("101");
  }

  /** Gives the node an entry that the laptop doesn't have, and lets its timer apply it. */
  private boolean timerChangesTheGuest() {
    String swap = String.valueOf(++edits);
    done(node, "guest set 100 swap=" + swap);
    run(as("timer:pivm-guests", node), "apply --yes");
    return simulation
        .cluster()
        .with(cluster ->
            Objects.requireNonNull(cluster.findGuest(100))
                .config()
                .text()
                .contains("swap: " + swap + "\n"));
  }

  @Test
  void aHoldBindsTheOtherSideAndIsReleasedFromThere() {
    assertThat(done(laptop, "guest hold 100")).doesNotContain("reach");
    assertThat(timerChangesTheGuest()).isFalse();
    assertThat(done(node, "guest release 100")).contains("is released");
    done(laptop, "guest set 100 cores=2 --apply --yes");
    assertThat(timerChangesTheGuest()).isTrue();

    done(node, "guest hold 100 --for 2d");
    assertThat(run(laptop, "guest stop 100 --yes")).contains("on hold", "Nothing was changed");
    assertThat(done(laptop, "guest release 100")).contains("is released");
    assertThat(timerChangesTheGuest()).isTrue();
    assertThat(done(node, "guest release 100")).contains("was not held");
  }

  @Test
  void aHoldFromATimeWithoutQuorumIsSentByAnApplyThatItBlocks() {
    done(laptop, "guest set 100 cores=2");
    simulation.cluster().change(all -> all.loseQuorum(true));
    assertThat(done(laptop, "guest hold 100")).contains("doesn't reach other machines");
    simulation.cluster().change(all -> all.loseQuorum(false));

    assertThat(run(laptop, "apply --yes")).contains("on hold", "Nothing was changed");

    assertThat(timerChangesTheGuest()).isFalse();
  }

  @Test
  void anUnwritableClusterFileSystemIsNotBlamedOnTheStateFolder() throws IOException {
    Path locks = Files.createDirectories(folder.resolve("pve/priv/lock"));
    Files.delete(locks);
    Files.createFile(locks);

    assertThat(run(node, "guest hold 100"))
        .contains("exit=FAILED", "to the cluster file system")
        .doesNotContain("STATE_DIR");
  }

  @Test
  void aRollbackBindsTheTimerUntilItsOwnEntryIsCorrected() {
    done(laptop, "guest set 100 cores=2 --apply --yes");
    done(laptop, "rollback 100 --yes");
    done(laptop, "guest stop 100 --yes");
    assertThat(timerChangesTheGuest()).isFalse();
    done(laptop, "guest set 100 cores=1");
    done(laptop, "apply --yes");
    assertThat(timerChangesTheGuest()).isTrue();
  }

  @Test
  void theTimerDoesNotRepeatWhatTheLaptopHasRolledBack() {
    assertThat(timerChangesTheGuest()).isTrue();
    assertThat(done(laptop, "rollback 100 --yes")).contains("until it is released");
    assertThat(timerChangesTheGuest()).isFalse();
  }

  private void deleteGuest() {
    for (SimRequest request :
        List.of(
            SimRequest.of("POST", "/nodes/pve-1/lxc/100/status/stop"),
            SimRequest.of("DELETE", "/nodes/pve-1/lxc/100"))) {
      assertThat(simulation.cluster().handle(request.root()).isOk()).isTrue();
      simulation.cluster().advance(Duration.ofSeconds(30));
    }
  }

  @Test
  void theHoldOfADeletedGuestWaitsForItsRestore() {
    done(laptop, "guest hold 100");
    deleteGuest();
    run(as("timer:pivm-guests", node), "apply --yes");
    assertThat(nodesFile("consents.json")).content().contains("HELD");
    done(node, "guest forget 100");
    done(as("timer:pivm-guests", node), "apply --yes");
    assertThat(done(laptop, "guest release 100")).contains("is released");
  }

  @Test
  void aHoldDoesNotBindTheNextGuestWithItsVmid() {
    done(laptop, "guest hold 100 101");
    done(laptop, "guest release 101");
    done(node, "guest forget 100");
    deleteGuest();
    simulation
        .cluster()
        .addGuest(
            Kind.LXC,
            100,
            "pve-1",
            "hostname: next\nnet0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:99\nrootfs: local-lvm:vm-100-disk-7,size=1G",
            false);
    done(node, "import 100");
    assertThat(timerChangesTheGuest()).isTrue();
  }

  @Test
  void aGuestThatOnlyTheNodeDeclaresCanBeHeld() {
    done(laptop, "guest forget 100");
    done(laptop, "guest hold 100");
    assertThat(timerChangesTheGuest()).isFalse();
  }

  @Test
  void aPersonUndoesUnderTheHoldOfARollback() {
    done(laptop, "guest set 100 cores=2 --apply --yes");
    done(laptop, "rollback 100 --yes");
    done(laptop, "guest stop 100 --yes");
    assertThat(done(laptop, "undo 100 --yes")).contains("100/start");
  }

  @Test
  void theEmergencyStopBindsBothSides() {
    for (var sides : List.of(List.of(laptop, node), List.of(node, laptop))) {
      done(sides.getFirst(), "assistant stop");
      assertThat(run(as("assistant:claude", sides.getLast()), "guest set 100 swap=1"))
          .contains("stopped all assistants");
      done(sides.getLast(), "assistant resume");
      done(as("assistant:claude", sides.getFirst()), "guest set 101 cores=1");
    }
  }

  @Test
  void anAgentOnEitherSideKeepsTheOtherFromApplying() throws Exception {
    Path repository =
        Files.createDirectories(folder.resolve("repository/compute")).resolveSibling("");
    try (Stream<Path> files = Files.walk(laptop.directory().resolve("compute"))) {
      for (Path file : files.filter(one -> one.toString().endsWith(".json")).toList()) {
        Path copy = repository.resolve(laptop.directory().relativize(file));
        Files.createDirectories(copy.resolveSibling(""));
        Files.copy(file, copy);
      }
    }
    assertThat(
            new ProcessBuilder(
                    "sh",
                    "-c",
                    "git init -qb main && git add . && git -c user.name=a -c user.email=a@b commit -qm first")
                .directory(repository.toFile())
                .start()
                .waitFor())
        .isZero();
    for (var sides : List.of(List.of(node, laptop), List.of(laptop, node))) {
      InProcess agent =
          with(
              sides.getFirst(),
              Map.of("PIVM_PROXMOX_VIA", "api", "PATH", String.valueOf(System.getenv("PATH"))));
      done(agent, "gitops enable " + repository + " --yes");
      assertThat(run(sides.getLast(), "guest set 100 swap=7 --apply --yes"))
          .contains("follows git", "BLOCKED");
      assertThat(run(sides.getLast(), "gitops status")).contains("its agent isn't on this machine");
      done(agent, "gitops suspend");
      done(sides.getLast(), "apply --yes");
      done(agent, "gitops disable --yes");
    }
  }

  @Test
  void aTokenThatCannotWritePoolsSaysWhomItDoesNotBind() {
    InProcess reader = withRole("PVEAuditor");
    assertThat(done(reader, "guest hold 101"))
        .contains("doesn't reach other machines", "Pool.Allocate");
    done(node, "guest hold 100");
    assertThat(run(reader, "guest release 100")).contains("still held", "FAILED");
    assertThat(run(laptop, "guest stop 100 --yes")).contains("on hold");
    done(laptop, "apply --yes");
    assertThat(run(node, "guest stop 101 --yes")).contains("on hold");
  }

  @Test
  void aPoolThatIsHiddenIsNotTakenForReleased() {
    done(laptop, "guest hold 100");
    assertThat(run(withRole("PVEVMAdmin"), "guest stop 100 --yes")).contains("on hold");
  }

  private InProcess withRole(String role) {
    var api = new SimulatedProxmox(simulation.cluster(), null);
    String secret =
        api.call(ApiCall.post("/access/users/root@pam/token/less")).asObject().text("value");
    api.call(
        ApiCall.put("/access/acl")
            .with("path", "/")
            .with("roles", role)
            .with("tokens", "root@pam!less"));
    return with(laptop, Map.of("PIVM_TOKEN", "root@pam!less=" + secret));
  }

  private void holdAsReleased(String until) throws IOException {
    Files.createDirectories(nodesFile(""));
    Files.deleteIfExists(nodesFile("format.json"));
    Files.writeString(
        nodesFile("consents.json"),
        """
        [{"kind": "hold", "value": {"vmid": 100, "since": "2026-01-17T12:00:00Z", "cause": "ROLLED_BACK",
          "reason": "rolled back by anna", "entry": "9c829490a289", "until": %s}}]
        """
            .formatted(until));
  }

  @Test
  void aHoldOfAnEarlierReleaseIsSharedUnlessItHasEnded() throws IOException {
    holdAsReleased("null");
    done(node, "apply --yes");
    done(laptop, "guest set 100 cores=2 --apply --yes");
    done(node, "guest set 100 cores=2");

    holdAsReleased("\"2999-01-01T00:00:00Z\"");
    assertThat(timerChangesTheGuest()).isFalse();
    assertThat(done(laptop, "guest release 100")).contains("is released");
    assertThat(timerChangesTheGuest()).isTrue();
  }

  @Test
  void theUpgradeOfANodeSendsItsHolds() throws IOException {
    Path machine = folder.resolve("machine");
    Files.createDirectories(machine.resolve("etc/systemd/system"));
    Files.move(folder.resolve("node"), machine.resolve("etc/pivm"));
    holdAsReleased("\"2999-01-01T00:00:00Z\"");

    done(
        with(
            InProcess.in(folder).with(node.environment()),
            Map.of("PATH", folder.resolve("bin") + ":" + System.getenv("PATH"))),
        "setup --upgrade --yes --root machine --dir /etc/pivm");

    assertThat(run(laptop, "guest set 100 cores=2 --apply --yes")).contains("rolled back by anna");
  }

  @Test
  void undoingTheEditEndsTheHoldOfItsRollback() {
    String run =
        done(laptop, "guest set 100 cores=2 --apply --yes")
            .replaceFirst("(?s).*Run (\\S+):.*", "$1");
    done(laptop, "rollback 100 --yes");
    done(laptop, "undo " + run + " --yes");
    assertThat(timerChangesTheGuest()).isTrue();
  }
}
