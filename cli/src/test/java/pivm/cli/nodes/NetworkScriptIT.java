package pivm.cli.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.fixture.Launched;
import pivm.engine.ExitCode;
import pivm.simulator.Simulation;
import pivm.simulator.state.NetworkRollbackTimer;
import pivm.simulator.state.NodeNetwork;

/** Runs the script and commands for networks as processes, from another machine and on a node. */
class NetworkScriptIT {
  private static final String SCRIPT = Launched.script("network/host/proxmox_network.sh");
  private static final String NODE = "pve-2";
  private static final String BRIDGE =
      "{\"iface\": \"vmbr5\", \"type\": \"bridge\", \"cidr\": \"10.5.0.1/24\"}";

  @TempDir Path folder;
  private Simulation simulation;
  private Launched elsewhere;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(2));
    elsewhere = Launched.in(folder).over(simulation);
    declare(BRIDGE);
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private void declare(String interfaces) throws IOException {
    Files.writeString(
        folder.resolve("network.json"), "{\"nodes\": {\"" + NODE + "\": [" + interfaces + "]}}");
  }

  private static String[] line(String... words) {
    return Stream.concat(Stream.of(SCRIPT, "--manifest", "network.json"), Arrays.stream(words))
        .toArray(String[]::new);
  }

  private static String[] pivm(String... words) {
    return Stream.concat(Stream.of(Launched.launcher()), Arrays.stream(words))
        .toArray(String[]::new);
  }

  private <T> T network(Function<NodeNetwork, T> look) {
    return simulation.cluster().with(cluster -> look.apply(cluster.node(NODE).network()));
  }

  private String file() {
    return network(NodeNetwork::file);
  }

  private String pending() {
    return network(network -> String.valueOf(network.pending()));
  }

  @Test
  void withoutARootShellItIsShownAndNothingIsWritten() throws Exception {
    Launched.Ended dry = elsewhere.run(line("--dry-run")).ends(ExitCode.NOT_PERMITTED);
    assertThat(dry.out())
        .contains(
            "interface  vmbr5  " + NODE, "Changes to /etc/network/interfaces on", "+auto vmbr5");
    Launched never = elsewhere.with("PIVM_PROXMOX_DSC_DRY_RUN", "true");
    assertThat(never.run(line("--json")).ends(ExitCode.NOT_PERMITTED).json()).hasSize(1);
    assertThat(pending()).isEqualTo("null");

    assertThat(elsewhere.run(line()).ends(ExitCode.NOT_PERMITTED).said())
        .contains("needs a root shell");
    assertThat(pending()).isEqualTo("null");
    for (String verb : new String[] {"confirm", "rollback"}) {
      Launched.Ended refused = elsewhere.run(pivm("network", verb, NODE));
      assertThat(refused.ends(ExitCode.NOT_PERMITTED).err()).contains("pivm network " + verb);
    }
    assertThat(file()).doesNotContain("vmbr5");
  }

  @Test
  void onANodeItIsAppliedConfirmedFromAnotherProcessAndTakenBack() throws Exception {
    Launched node = Launched.in(folder).onNode(simulation);
    Launched.Begun applying = asked(node, line());
    awaitArmed(applying);
    Launched.Ended confirmed = node.run(pivm("network", "confirm", NODE, "--json"));
    assertThat(confirmed.ends(ExitCode.DONE).out()).contains("\"state\":\"confirmed\"");
    assertThat(applying.ended().ends(ExitCode.DONE).out()).contains("Verified: no differences.");
    assertThat(file()).contains("vmbr5");

    Launched.Begun returning =
        asked(node, pivm("network", "rollback", NODE, "--confirm-when-reachable"));
    returning.ended().ends(ExitCode.DONE);
    assertThat(file()).doesNotContain("vmbr5");
  }

  /** Starts a command that needs a confirmation, and passes the question's id. */
  private static Launched.Begun asked(Launched how, String... words) throws Exception {
    Launched.Ended asked = how.run(words).ends(ExitCode.UNCONFIRMED);
    var confirm = Pattern.compile("--confirm (\\S+)").matcher(asked.said());
    assertThat(confirm.find()).as(asked.toString()).isTrue();
    return how.begin(
        Stream.concat(Arrays.stream(words), Stream.of("--confirm", confirm.group(1)))
            .toArray(String[]::new));
  }

  private void awaitArmed(Launched.Begun applying) throws Exception {
    while (network(network -> network.back().state()) != NetworkRollbackTimer.State.ARMED) {
      assertThat(applying.process().waitFor(100, TimeUnit.MILLISECONDS))
          .as("it has not ended: %s", applying.said())
          .isFalse();
    }
  }

  @Test
  void wrongInputChangesNothingAndEndsWithItsCode() throws Exception {
    assertThat(elsewhere.run(line("--help")).ends(ExitCode.DONE).out()).contains("--dry-run");
    elsewhere.run(line("--nonsense")).ends(ExitCode.WRONG_USAGE);
    elsewhere.run(line("--seconds", "3")).ends(ExitCode.WRONG_USAGE);
    elsewhere.run(pivm("network", "confirm")).ends(ExitCode.WRONG_USAGE);
    elsewhere.with("PIVM_ENDPOINT", "https://127.0.0.1:1").run(line()).ends(ExitCode.UNREACHABLE);
    declare("{\"iface\": \"vmbr5\", \"typ\": \"bridge\"}");
    assertThat(elsewhere.run(line()).ends(ExitCode.BAD_MANIFEST).err())
        .contains("did you mean type?");
    declare("{\"iface\": \"vmbr0\", \"state\": \"absent\"}");
    elsewhere.run(line()).ends(ExitCode.BLOCKED);
    assertThat(pending()).isEqualTo("null");
  }
}
