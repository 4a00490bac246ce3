package pivm.cli.gitops;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import pivm.cli.fixture.GitScene;
import pivm.engine.ExitCode;

/** An agent that is killed after a change still reverts it if it broke a guest. */
class AgentWayBackTest extends GitScene {
  @Override
  public int speed() {
    return 300;
  }

  @BeforeEach
  void start() throws IOException, InterruptedException {
    set("agent", "1");
    // The guest was started long enough ago for its agent to respond, even on fast machines.
    simulation
        .cluster()
        .change(cluster ->
            Objects.requireNonNull(cluster.findGuest(101))
                .started(cluster.time().millis() - 60_000, 4101));
  }

  private void set(String key, String value) {
    simulation
        .cluster()
        .change(cluster -> Objects.requireNonNull(cluster.findGuest(101)).config().put(key, value));
  }

  private String tags() {
    return simulation
        .cluster()
        .with(cluster -> Objects.requireNonNull(cluster.findGuest(101)).config().get("tags", ""));
  }

  private void commit(String tag) throws IOException, InterruptedException {
    commit(tag, "");
  }

  private void commit(String tag, String more) throws IOException, InterruptedException {
    git.write(
        "compute/guest/proxmox_dsc_state.json",
        "[{\"type\": \"vm\", \"vmid\": 101, \"template\": \"local:iso/EXISTING\", \"restart\":"
            + " \"allowed\", \"health\": {\"agent\": true, \"within\": \"4s\"}, \"options\":"
            + " {\"tags\": \""
            + tag
            + "\"}}"
            + more
            + "]");
    git.commit("Tag " + tag);
  }

  @Test
  void theNextAgentLooksAtWhatTheKilledOneChanged() throws Exception {
    commit("good");
    pivm().run("gitops", "enable", git.folder().toString(), "--yes");
    assertThat(pivm().run("gitops", "run", "--once").exit()).isEqualTo(ExitCode.DONE);
    commit("bad");
    var looked = new CountDownLatch(1);
    simulation
        .cluster()
        .intercept((request, answer) -> {
          if (request.path().endsWith("/agent/ping") && tags().equals("bad")) {
            set("agent", "0");
            looked.countDown();
          }
          return answer.apply(request);
        });
    Thread killed = Thread.ofPlatform().start(() -> pivm().run("gitops", "run", "--once"));
    assertThat(looked.await(10, TimeUnit.MINUTES)).isTrue();
    killed.interrupt();
    killed.join();
    assertThat(tags()).isEqualTo("bad");

    assertThat(pivm().run("gitops", "run", "--once").exit()).isNotEqualTo(ExitCode.DONE);
    assertThat(tags()).isEqualTo("good");
  }

  @Test
  void theCommitsStatusSaysWhichGuestDidNotWorkAfterIt() throws Exception {
    commit("good");
    pivm().run("gitops", "enable", git.folder().toString(), "--yes");
    pivm().run("gitops", "run", "--once");
    commit("bad");
    simulation
        .cluster()
        .intercept((request, answer) -> {
          if (request.path().endsWith("/agent/ping") && tags().equals("bad")) {
            set("agent", "0");
          }
          return answer.apply(request);
        });

    assertThat(pivm().run("gitops", "run", "--once").out())
        .contains("is applied except for 1 held guest", "it didn't work after run")
        .doesNotContain("retried");
    assertThat(tags()).isEqualTo("good");

    commit(
        "good",
        ", {\"type\": \"lxc\", \"vmid\": 100, \"hostname\": \"ct100\", \"state\": \"absent\"}");
    pivm().run("guest", "release", "101");
    pivm().run("gitops", "run", "--once");
    commit(
        "bad",
        ", {\"type\": \"lxc\", \"vmid\": 100, \"hostname\": \"ct100\", \"state\": \"absent\"}");
    set("agent", "1");
    assertThat(pivm().run("gitops", "run", "--once").out())
        .contains("needs approval for 1 change", "The rest is applied except for 1 held guest");
  }
}
