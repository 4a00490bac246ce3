package pivm.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.simulator.api.call.SimResponse;

/** A run doesn't count as verified while Proxmox has yet to put a part of it into effect. */
class DelayedEffectsTest extends UndoFixture {

  @Test
  void anUndoNamesWhatWaitsForARestart() throws IOException {
    declare(BEFORE.replaceFirst("640", DATA));
    done("apply", "--yes");

    InProcess.Result undone = done("undo");

    assertThat(undone.out())
        .contains("mp0 of lxc 100", "when it restarts")
        .doesNotContain("Verified");
    assertThat(undone.err()).contains("Next: pivm guest ");
  }

  @Test
  void anApplyThatLeavesAChangePendingIsNotVerified() throws IOException {
    declare(BEFORE.replaceFirst("640", "640, \"options\": {\"nameserver\": \"10.0.0.53\"}"));

    assertThat(pivm.run("apply", "--yes").out()).contains("restart").doesNotContain("Verified");
  }

  @Test
  void aShutdownThatHaHasYetToMakeIsNamed() throws IOException {
    declare(BEFORE.replaceFirst("640", "640, \"ha\": {\"state\": \"started\"}"));
    done("apply", "--yes");
    declare(BEFORE.replaceFirst("640", "640, \"ha\": {\"state\": \"stopped\"}"));
    // HA stores the request, but its next cycle doesn't come.
    simulation
        .cluster()
        .intercept((request, answer) -> {
          if (!request.isWrite() || !request.path().contains("/ha/resources/")) {
            return answer.apply(request);
          }
          simulation
              .cluster()
              .change(cluster ->
                  cluster
                      .haResources()
                      .values()
                      .forEach(one -> one.options().put("state", "stopped")));
          return SimResponse.ok(null);
        });

    assertThat(done("apply", "--yes").out())
        .contains("HA shuts down lxc 100")
        .doesNotContain("Verified");
  }
}
