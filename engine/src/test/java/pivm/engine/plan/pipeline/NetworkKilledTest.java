package pivm.engine.plan.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import pivm.engine.kinds.network.NetworkOptions;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.run.follow.StopSignal;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.command.NodeShell;
import pivm.simulator.state.NetworkRollbackTimer;
import pivm.simulator.state.Task;

/** Kills PIVM at every call during a network change. */
class NetworkKilledTest extends NetworkScene {
  private static final class Killed extends RuntimeException {}

  /** Kills the run at one of its calls, before or after it takes effect. */
  private final class Dying implements Proxmox, NodeShell {
    private final Proxmox proxmox;
    private final int last;
    private final boolean heard;
    private int said;

    Dying(int last, boolean heard) {
      this.proxmox = new Manager(cluster, state).proxmox;
      this.last = last;
      this.heard = heard;
    }

    private boolean dies() {
      if (said >= last) {
        throw new Killed();
      }
      return ++said == last;
    }

    @Override
    public Response answer(ApiCall call) {
      if (call.isRead()) {
        return proxmox.answer(call);
      }
      boolean dying = dies();
      if (dying && !heard) {
        throw new Killed();
      }
      Response answer = proxmox.answer(call);
      if (dying) {
        throw new Killed();
      }
      return answer;
    }

    @Override
    public boolean reaches(String node) {
      return true;
    }

    @Override
    public int stream(
        String node, Task task, @Nullable InputStream in, OutputStream out, OutputStream err)
        throws IOException {
      boolean dying = dies();
      if (dying && !heard) {
        throw new Killed();
      }
      int result = shells.stream(node, task, in, out, err);
      if (dying) {
        throw new Killed();
      }
      return result;
    }

    @Override
    public void close() {}
  }

  @Test
  void killedAtAnyPointItIsSettledAndTheNextRunFinishesIt() throws Exception {
    String interfaces = BRIDGE + ", {\"iface\": \"vmbr0\", \"type\": \"bridge\", \"mtu\": 1400}";
    boolean done = false;
    for (int last = 1; !done; last++) {
      for (boolean heard : List.of(false, true)) {
        reset();
        var dying = new Dying(last, heard);
        var options = new NetworkOptions(90, true);
        done |= runsToItsEnd(new Person("[" + interfaces + "]", options, dying, dying));
        Person next = keeping(interfaces);
        try (PlanApplier applier = PlanApplier.begin(next.context, "test")) {
          assertThat(applier.settle(new StopSignal()))
              .as("killed at %d, heard %s", last, heard)
              .allSatisfy(report -> assertThat(report.settled()).isTrue());
        }
        assertThat(back().state()).isNotEqualTo(NetworkRollbackTimer.State.ARMED);
        assertThat(pending()).as("killed at %d, heard %s", last, heard).isEmpty();
        PlanningResult planned = next.plan();
        if (!planned.plan().isEmpty()) {
          assertThat(Manager.run(next.pipeline, next.context, planned).succeeded())
              .as("killed at %d, heard %s", last, heard)
              .isTrue();
        }
        assertThat(file()).contains("vmbr5").contains("mtu 1400");
        assertThat(pending()).isEmpty();
      }
    }
  }

  private static boolean runsToItsEnd(Person person) throws InterruptedException {
    try {
      return person.apply().succeeded();
    } catch (Killed killed) {
      return false;
    }
  }

  private void reset() throws IOException {
    change(node -> {
      node.network().file(before);
      node.network().pending(null);
    });
    try (Stream<Path> files = Files.walk(state)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Files.delete(file);
      }
    }
  }
}
