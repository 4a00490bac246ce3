package pivm.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.fault.Fault;
import pivm.simulator.fault.Faults;

/** What a timer does in a folder that reverts, with a laptop that only has a token. */
class TimerRevertsTest {
  private static final String CONTAINER = "/nodes/pve-1/lxc/100";

  @TempDir Path folder;
  private Simulation simulation;
  private InProcess laptop;
  private InProcess node;

  @BeforeEach
  void start() throws IOException {
    simulation =
        Simulation.start(new Simulation.Options("127.0.0.1", 0, 1, 2, 7, 100, Duration.ZERO));
    laptop = machine("laptop");
    node = machine("node");
    // As earlier releases have left it.
    Files.writeString(node.directory().resolve("variables.json"), "{}");
    done(laptop, "import");
    done(node, "import");
  }

  @AfterEach
  void stop() {
    simulation.close();
  }

  private InProcess machine(String name) throws IOException {
    InProcess machine =
        InProcess.in(Files.createDirectories(folder.resolve(name)))
            .with(
                InProcess.over(
                    simulation,
                    "PIVM_SETUP_STATE_DIR",
                    folder.resolve(name + "-state").toString()));
    machine = as("human", machine);
    done(machine, "init --no-git");
    return machine;
  }

  private static InProcess as(String actor, InProcess machine) {
    var all = new HashMap<>(machine.environment());
    all.put("PIVM_ACTOR", actor);
    return machine.with(all);
  }

  private static void done(InProcess machine, String line) {
    InProcess.Result result = machine.confirmed(line.split(" "));
    assertThat(result.exit()).as("%s: %s", line, result).isEqualTo(ExitCode.DONE);
  }

  private InProcess.Result timer() {
    return as("timer:pivm-guests", node).run("apply", "--yes");
  }

  private void inProxmox(String method, String path, Map<String, String> values) {
    assertThat(
            simulation.cluster().handle(SimRequest.of(method, path).with(values).root()).status())
        .isEqualTo(200);
    simulation.cluster().advance(Duration.ofMinutes(1));
  }

  private String config() {
    return simulation
        .cluster()
        .with(all -> Objects.requireNonNull(all.findGuest(100)).config().text());
  }

  private String status() {
    return node.run("guest", "list", "100").out();
  }

  @Test
  void aRevertThatStarvesStartsOrReconnectsWaitsForApproval() {
    inProxmox("PUT", CONTAINER + "/config", Map.of("memory", "128"));
    assertThat(timer().exit()).isEqualTo(ExitCode.DONE);
    assertThat(config()).contains("memory: 512");

    inProxmox("PUT", CONTAINER + "/config", Map.of("memory", "1024"));
    InProcess.Result waits = timer();
    assertThat(waits.exit()).as(waits.toString()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(config()).contains("memory: 1024");
    String id = waits.screen().replaceAll("(?s).*pivm\\s+approve\\s+([0-9a-f]+).*", "$1");
    InProcess.Result approved =
        new InProcess(
                node.directory(),
                node.environment(),
                new Terminal(true, true, true, 100, false),
                "yes\n")
            .run("approve", id);
    assertThat(timer().exit()).as(approved.toString()).isEqualTo(ExitCode.DONE);
    assertThat(config()).contains("memory: 512");

    String card = config().replaceAll("(?s).*?net0: (\\S+).*", "$1");
    inProxmox("PUT", CONTAINER + "/config", Map.of("net0", card + ",link_down=1"));
    assertThat(timer().exit()).isEqualTo(ExitCode.UNCONFIRMED);
    inProxmox("PUT", CONTAINER + "/config", Map.of("net0", card));
    inProxmox("POST", CONTAINER + "/status/stop", Map.of());
    assertThat(timer().exit()).isEqualTo(ExitCode.UNCONFIRMED);
    var cron = new HashMap<>(node.environment());
    cron.remove("PIVM_ACTOR");
    cron.put("PIVM_UNDER_CRON", "1");
    assertThat(
            new InProcess(node.directory(), cron, Terminal.none(), "").run("apply", "--yes").exit())
        .isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(status()).contains("stopped");

    done(node, "config set manual_changes revert");
    assertThat(timer().exit()).isEqualTo(ExitCode.DONE);
    assertThat(status()).contains("running");
  }

  @Test
  void whileTheNodeStartsItsGuestsTheTimerStartsNone() {
    done(node, "config set manual_changes revert");
    inProxmox("POST", CONTAINER + "/status/stop", Map.of());
    Faults.in(simulation.cluster())
        .once(request -> request.path().endsWith("/startall"), new Fault.SlowTask(1e7));
    inProxmox("POST", "/nodes/pve-1/startall", Map.of());

    assertThat(timer().screen()).containsIgnoringWhitespaces("is still starting its guests");
    assertThat(status()).contains("stopped");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theTimerAlsoWaitsForTheNodesDelayAfterABoot(boolean startsAll) {
    done(node, "config set manual_changes revert");
    inProxmox("PUT", "/nodes/pve-1/config", Map.of("startall-onboot-delay", "300"));
    inProxmox("POST", CONTAINER + "/status/stop", Map.of());
    inProxmox("POST", "/nodes/pve-1/startall", Map.of("vms", "999"));
    simulation.cluster().advance(Duration.ofMinutes(1));
    simulation.cluster().change(all -> all.node("pve-1").booted(all.time().millis()));

    assertThat(timer().screen()).containsIgnoringWhitespaces("is still starting its guests");
    assertThat(status()).contains("stopped");

    if (startsAll) {
      inProxmox("POST", "/nodes/pve-1/startall", Map.of("vms", "999"));
    }
    simulation.cluster().advance(Duration.ofMinutes(startsAll ? 1 : 10));
    assertThat(timer().exit()).isEqualTo(ExitCode.DONE);
    assertThat(status()).contains("running");
  }

  @Test
  void aRunFromAnotherMachineStaysUntilTheTimersFolderAgrees() {
    done(node, "config set manual_changes revert");
    done(node, "firewall add 100 IN\tACCEPT\t-p\ttcp\t-dport\t22 --apply --yes");
    done(laptop, "import 100");
    // The timer has never run, so only the safety snapshot tells of this.
    done(laptop, "guest set 100 memory=768 --apply --yes");
    assertThat(timer().exit()).isEqualTo(ExitCode.DONE);
    done(laptop, "guest set 100 cores=3 --apply --yes");
    done(laptop, "guest set 100 cores=4 --apply --yes");
    done(laptop, "firewall add 100 IN\tACCEPT\t-p\ttcp\t-dport\t80 --apply --yes");
    done(laptop, "storage set local content=iso,vztmpl,backup --apply --yes");
    done(node, "import storage/local");
    done(laptop, "storage set local content=iso,vztmpl,backup,snippets --apply --yes");
    done(laptop, "guest stop 100 --yes");
    inProxmox("PUT", CONTAINER + "/config", Map.of("hostname", "by-hand"));

    InProcess.Result result = timer();
    assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.DONE);
    assertThat(config())
        .contains("memory: 768", "cores: 4")
        .containsPattern("(?s)^[^\\[]*hostname: ct100");
    assertThat(result.screen()).contains("another folder");
    assertThat(node.run("history").out()).doesNotContain("not done");
    done(laptop, "plan --detailed-exitcode");

    done(node, "import 100");
    inProxmox("PUT", CONTAINER + "/config", Map.of("memory", "900"));
    timer();
    assertThat(config()).contains("memory: 768");
  }
}
