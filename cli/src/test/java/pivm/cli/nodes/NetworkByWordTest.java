package pivm.cli.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.fixture.Typist;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.state.NetworkRollbackTimer;

/** The user at the terminal confirms or reverts a node's network change by typing a word. */
class NetworkByWordTest {
  private static final Terminal TERMINAL = new Terminal(true, true, true, 120, false);
  private static final String NODE = "pve-1";
  private static final Typist.Line AGREES = new Typist.Line("Type yes to approve", "yes");
  private static final String OFFER = "type " + NODE + " here";

  @TempDir Path folder;
  private final Map<String, String> environment = new HashMap<>();
  private Simulation simulation;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(2).withNodes(1));
    environment.putAll(InProcess.onNode(simulation, folder));
    environment.put("PIVM_ACTOR", "human");
    SafeFile.write(
        folder.resolve(ResourceKinds.NETWORK.path()),
        "[{\"iface\": \"vmbr5\", \"type\": \"bridge\", \"cidr\": \"10.5.0.1/24\"}]");
    SafeFile.write(folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE), "[]\n");
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private InProcess.Result apply(Typist person) {
    return InProcess.in(folder).with(environment).on(TERMINAL).run(person, "network", "apply");
  }

  private void timeRunsOut() {
    simulation.cluster().change(cluster -> cluster.time().advance(cluster.time().forClient(90)));
  }

  private String late(String word) {
    timeRunsOut();
    return word;
  }

  private NetworkRollbackTimer back() {
    return simulation.cluster().with(cluster -> cluster.node(NODE).network().back());
  }

  private boolean inUse() {
    return simulation
        .cluster()
        .with(cluster -> cluster.node(NODE).network().file().contains("vmbr5"));
  }

  @Test
  void theNodesNameKeepsIt() {
    InProcess.Result kept = apply(new Typist(AGREES, new Typist.Line(OFFER, " " + NODE + " ")));
    assertThat(kept.exit()).as(kept.toString()).isEqualTo(ExitCode.DONE);
    assertThat(back().state()).isEqualTo(NetworkRollbackTimer.State.CONFIRMED);
    assertThat(inUse()).isTrue();
  }

  @Test
  void theConfirmationIsAnnouncedFirstAndLaterShownWholeWithItsTime() {
    InProcess.Result kept =
        InProcess.in(folder)
            .with(environment)
            .on(new Terminal(true, true, true, 60, false, true, true))
            .run(new Typist(AGREES, new Typist.Line("\u001b8", NODE)), "network", "apply");

    assertThat(kept.exit()).as(kept.toString()).isEqualTo(ExitCode.DONE);
    assertThat(kept.err().replaceAll("\\s+", " "))
        .containsSubsequence(
            "you type that name within 90 seconds",
            "Type yes",
            "The new network of pve-1 is active",
            OFFER,
            "pivm network confirm pve-1",
            "s left)");
    assertThat(kept.screen()).doesNotContain("will revert", "\u001b");
  }

  @Test
  void anotherWordKeepsNothingAndBackTakesItBackAtOnce() {
    var person =
        new Typist(
            AGREES,
            new Typist.Line(OFFER, "pve-2"),
            new Typist.Line("", "yes"),
            new Typist.Line("", ""),
            new Typist.Line(OFFER, "back"));
    InProcess.Result taken = apply(person);
    assertThat(taken.exit()).as(taken.toString()).isEqualTo(ExitCode.FAILED);
    assertThat(taken.err()).contains("it was declined", "was restored");
    assertThat(back().reverts()).isEqualTo(1);
    assertThat(inUse()).isFalse();
  }

  @Test
  void aWordThatComesTooLateKeepsNothing() {
    InProcess.Result lapsed = apply(new Typist(AGREES, new Typist.Line(OFFER, () -> late(NODE))));
    assertThat(lapsed.exit()).as(lapsed.toString()).isEqualTo(ExitCode.FAILED);
    assertThat(lapsed.out() + lapsed.err())
        .containsAnyOf("it was not confirmed within 90 seconds", "was not kept");
    assertThat(back().state()).isEqualTo(NetworkRollbackTimer.State.REVERTED);
    assertThat(inUse()).isFalse();
  }

  @Test
  void whenTheInputEndsTheOtherWaysAreLeft() {
    var person = new Typist(AGREES);
    person.whenShown(
        OFFER,
        2,
        () ->
            simulation
                .cluster()
                .change(cluster -> {
                  NetworkRollbackTimer waits = cluster.node(NODE).network().back();
                  waits.confirm(waits.id());
                }));
    InProcess.Result kept = apply(person);
    assertThat(kept.exit()).as(kept.toString()).isEqualTo(ExitCode.DONE);
    assertThat(inUse()).isTrue();
  }

  @Test
  void withoutATerminalNoWordIsOfferedAndTheOtherWayIsNamed() {
    InProcess pivm = InProcess.in(folder).with(environment);
    InProcess.Result asked = pivm.run("network", "apply");
    assertThat(asked.exit()).as(asked.toString()).isEqualTo(ExitCode.UNCONFIRMED);
    var id = Pattern.compile("--confirm (\\S+)").matcher(asked.err());
    assertThat(id.find()).as(asked.toString()).isTrue();
    String other = "to keep it: pivm network confirm " + NODE;
    var nobody = new Typist();
    nobody.whenShown(other, 1, this::timeRunsOut);
    InProcess.Result lapsed = pivm.run(nobody, "network", "apply", "--confirm", id.group(1));
    assertThat(lapsed.exit()).as(lapsed.toString()).isEqualTo(ExitCode.FAILED);
    assertThat(lapsed.err())
        .contains(other, "it was not confirmed within 90 seconds")
        .doesNotContain(OFFER);
  }

  @Test
  void aRefusedReloadLeavesNothingPending() {
    simulation
        .cluster()
        .intercept((request, answer) ->
            request.method().equals("PUT") && request.path().equals("/nodes/" + NODE + "/network")
                ? SimResponse.empty(500, "incompatible 'ifupdown2' package version")
                : answer.apply(request));
    InProcess.Result refused = apply(new Typist(AGREES));
    assertThat(refused.err()).contains("ifupdown2", "the pending changes were discarded");
    assertThat(inUse()).isFalse();
  }
}
