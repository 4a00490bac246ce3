package pivm.cli.gitops;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.cli.fixture.FollowedScene;
import pivm.cli.rebuild.RebuildTest;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.store.OwnerOnly;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.config.Kind;

/** The agent dies while it applies a commit that a person has approved. */
class KilledApprovedRunTest extends FollowedScene {

  @Test
  void anApprovalStillCountsForTheGuestThatWasNotBegun() throws Exception {
    for (int vmid : List.of(301, 302)) {
      simulation
          .cluster()
          .addGuest(
              Kind.LXC,
              vmid,
              "pve-1",
              "hostname: ct%d\nmemory: 512\nrootfs: local-lvm:vm-%d-disk-0,size=4G\n"
                  .formatted(vmid, vmid),
              false);
    }
    commit("Both", memory(301, 512), memory(302, 512));
    follow();
    String absent = "\"state\": \"absent\"";
    commit("Both go", CONTAINER.formatted(301, absent), CONTAINER.formatted(302, absent));
    String id =
        look(ExitCode.UNCONFIRMED).out().replaceFirst("(?s).*pivm approve (\\w{12}).*", "$1");
    var person =
        new InProcess(
            folder,
            pivm().environment(),
            new Terminal(true, true, true, 120, false),
            "ct301 without backup\nct302 without backup\nyes\n");
    assertThat(person.run("approve", id).toString()).contains("Approved for the next apply");

    killAfterFirstRemoval();

    assertThat(memoryOf(301) + memoryOf(302)).contains("gone", "512");
    assertThat(pivm().run("gitops", "status").out())
        .contains("is approved")
        .doesNotContain("pivm approve");
    look(ExitCode.DONE);
    assertThat(memoryOf(301) + memoryOf(302)).isEqualTo("gonegone");
    assertThat(pivm().run("approve").out()).doesNotContain("ct301", "ct302");
  }

  /** Puts back PIVM's state of that moment, and lets no later removal through. */
  private void killAfterFirstRemoval() throws IOException {
    var variables = new HashMap<>(pivm().environment());
    variables.put("PIVM_PROXMOX_DSC_PARALLEL", "1");
    Path state = Path.of(variables.getOrDefault("PIVM_SETUP_STATE_DIR", ""), "clusters");
    var files = new ConcurrentHashMap<Path, byte[]>();
    simulation
        .cluster()
        .intercept((request, answer) -> {
          if (request.method().equals("DELETE") && request.path().startsWith("/nodes")) {
            if (!files.isEmpty()) {
              return answer.apply(SimRequest.of("POST", "/killed").root());
            }
            files.putAll(RebuildTest.contents(state));
          }
          return answer.apply(request);
        });
    pivm().with(variables).run("gitops", "run", "--once");
    simulation.cluster().intercept((request, answer) -> answer.apply(request));
    for (var file : files.entrySet()) {
      OwnerOnly.replace(file.getKey(), file.getValue());
    }
  }
}
