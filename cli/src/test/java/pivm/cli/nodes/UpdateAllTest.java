package pivm.cli.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.state.ContainerSystem;
import pivm.simulator.state.ContainerSystem.Trouble;

/** {@code pivm update all} as root on a simulated node. */
@Tag("long")
class UpdateAllTest {
  @TempDir Path folder;

  private static ContainerSystem system(pivm.simulator.state.Cluster state, int vmid) {
    return Objects.requireNonNull(state.findGuest(vmid)).system();
  }

  @Test
  void anUpdateThatANodeEndsGoesOnWithoutPatchingOrRestartingAGuestTwice() throws IOException {
    try (Simulation simulation = Simulation.start(Simulation.Options.standard().withSpeed(200))) {
      simulation
          .cluster()
          .change(state -> {
            Objects.requireNonNull(state.findGuest(101)).config().put("agent", "1");
            system(state, 100).trouble(Trouble.NO_DNS);
            system(state, 104).publish("libc6", "2.41-14");
            state.node("pve-3").system().trouble(Trouble.FAILS);
            state.changed();
          });
      InProcess pivm = onNode(simulation, "{\"reboot\": \"if-required\", \"vms\": [101]}");

      InProcess.Result first = pivm.run("update", "all", "--yes");
      assertThat(first.exit()).as(first.toString()).isEqualTo(ExitCode.FAILED);
      assertThat(first.toString()).contains("node/pve-2/undrain");

      InProcess.Result wider = pivm.run("update", "all", "--continue", "--all-vms", "--yes");
      assertThat(wider.exit()).as(wider.toString()).isEqualTo(ExitCode.WRONG_USAGE);
      assertThat(wider.err()).contains("The last update didn't include all VMs");

      simulation.cluster().change(state -> state.node("pve-3").system().trouble(Trouble.NONE));
      InProcess.Result rest = pivm.run("update", "all", "--continue", "--yes");
      assertThat(rest.out()).contains("lxc 100", "lxc 104", "vm 101", "pve-1", "pve-2", "pve-3");
      assertThat(rest.err()).contains("to retry: pivm update containers 100");
      simulation
          .cluster()
          .change(state -> {
            List.of(100, 101, 104).forEach(vmid -> assertThat(system(state, vmid).begun()).isOne());
            assertThat(system(state, 104).restart()).isNull();
            assertThat(state.tasks().all()).noneMatch(task -> task.type().equals("vzreboot"));
            assertThat(state.nodes()).allMatch(node -> node.boots() == 2);
          });
    }
  }

  @Test
  void afterItsOwnNodeHasRestartedItBringsTheGuestsBackAndDoesTheLastRestarts() throws Exception {
    try (Simulation simulation = Simulation.start(Simulation.Options.standard().withSpeed(200))) {
      InProcess pivm = onNode(simulation, "{\"reboot\": \"if-required\"}");
      simulation.cluster().change(state -> system(state, 104).publish("libc6", "2.41-14"));
      // The node of 104 isn't restarted, so only the last part of the update restarts the
      // container.
      var run = new FutureTask<>(() -> pivm.run("update", "all", "--yes", "--stay", "104"));
      Thread process = Thread.ofPlatform().unstarted(run);
      simulation
          .cluster()
          .intercept((request, answer) -> {
            SimResponse response = answer.apply(request);
            if (request.path().endsWith("/nodes/pve-1/status") && request.method().equals("POST")) {
              process.interrupt();
            }
            return response;
          });
      process.start();
      assertThat(run.get().exit()).as(run.get().toString()).isNotEqualTo(ExitCode.DONE);
      simulation.cluster().advance(Duration.ofMinutes(3));
      simulation.cluster().change(state -> assertThat(system(state, 104).restart()).isNotNull());

      var atBoot = new HashMap<>(pivm.environment());
      atBoot.put("PIVM_ACTOR", "timer:pivm-continue.service");
      InProcess.Result rest = pivm.with(atBoot).run("update", "all", "--continue", "--yes");

      assertThat(rest.exit()).as(rest.toString()).isEqualTo(ExitCode.DONE);
      simulation
          .cluster()
          .change(state -> {
            assertThat(state.node("pve-1").boots()).isEqualTo(2);
            assertThat(Objects.requireNonNull(state.findGuest(100)).node()).isEqualTo("pve-1");
            assertThat(system(state, 104).begun()).isOne();
            assertThat(system(state, 104).restart()).as(rest.toString()).isNull();
          });
    }
  }

  @Test
  void allVmsAppliesToOneUpdateAndItsContinuation() throws IOException {
    try (Simulation simulation = Simulation.start(Simulation.Options.standard().withSpeed(200))) {
      simulation
          .cluster()
          .change(state -> {
            Objects.requireNonNull(state.findGuest(101)).config().put("agent", "1");
            state.changed();
          });
      InProcess pivm = onNode(simulation, "{}");
      String withoutAgent = "guest 103 is left out";

      InProcess.Result once = pivm.run("update", "all", "--all-vms", "--yes");

      simulation
          .cluster()
          .change(state -> assertThat(system(state, 101).begun()).as(once.toString()).isOne());
      assertThat(pivm.run("update", "all", "--continue", "--dry-run").toString())
          .contains(withoutAgent);
      assertThat(pivm.run("update", "all", "--dry-run").toString()).doesNotContain(withoutAgent);
    }
  }

  @Test
  void theApprovalNamesTheSnapshotsThatTheUpdateTakesAndItsMovesDelete() throws IOException {
    try (Simulation simulation = Simulation.start(Simulation.Options.standard().withSpeed(200))) {
      InProcess pivm = onNode(simulation, "{}");
      var settings = new HashMap<>(pivm.environment());
      settings.put("PIVM_RAILS_KEEP_UPDATE_SNAPSHOT", "7d");
      InProcess.Result asked = pivm.with(settings).run("update", "all");
      assertThat(asked.out())
          .containsIgnoringWhitespaces("the snapshot that this update takes of lxc 100");

      var words = new ArrayList<>(List.of("update", "all", "--yes"));
      Pattern.compile("--confirm (\\w+)")
          .matcher(asked.err())
          .results()
          .forEach(id -> words.add("--confirm=" + id.group(1)));
      InProcess.Result run = pivm.with(settings).run(words.toArray(String[]::new));
      assertThat(run.exit()).as(run.toString()).isEqualTo(ExitCode.DONE);
    }
  }

  private InProcess onNode(Simulation simulation, String guestUpdates) throws IOException {
    // Guest agents only answer once their VMs have booted.
    simulation.cluster().advance(Duration.ofMinutes(1));
    Path infra = folder.resolve("infra");
    Files.createDirectories(infra.resolve("compute/guest"));
    Files.createDirectories(infra.resolve("compute/host"));
    Files.writeString(
        infra.resolve(ResourceKinds.HOST_UPDATES.path()), "{\"reboot\": \"if-required\"}");
    Files.writeString(infra.resolve(ResourceKinds.CONTAINER_UPDATES.path()), guestUpdates);
    var settings = new HashMap<>(InProcess.onNode(simulation, folder));
    // Otherwise, the moves would need an approval for the snapshots that they delete.
    settings.put("PIVM_RAILS_KEEP_UPDATE_SNAPSHOT", "0s");
    return InProcess.in(infra).with(settings);
  }
}
