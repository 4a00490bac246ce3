package pivm.engine.plan.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.kinds.network.NetworkOptions;
import pivm.engine.kinds.network.RequestedNetwork;
import pivm.engine.model.manifest.DesiredNetwork;
import pivm.engine.model.manifest.read.NetworkReader;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.plan.RunOptions;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Verdict;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.progress.StepResult;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.engine.run.workers.network.NetworkPreview;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.json.JsonText;
import pivm.simulator.state.NetworkRollbackTimer;

/** Applies networks from manifests, including all possible failures. */
class NetworkRunTest extends NetworkScene {

  @Test
  void aNetworkIsAppliedKeptAndThenAsDeclared() throws Exception {
    RunResult result = keeping(BRIDGE).apply();
    assertThat(result.steps())
        .extracting(StepResult::step)
        .containsExactly("network/pve-02/stage", "network/pve-02/apply");
    assertThat(result.succeeded()).as(result.toString()).isTrue();
    assertThat(result.steps().getFirst().log()).contains("+auto vmbr5", "+#lab");
    assertThat(file()).contains("iface vmbr5 inet static\n\taddress 10.5.0.1/24");
    assertThat(back().state()).isEqualTo(NetworkRollbackTimer.State.CONFIRMED);
    assertThat(keeping(BRIDGE).plan().plan().isEmpty()).isTrue();
  }

  @Test
  void aPersonIsAskedAlwaysAndNeverAnsweredForByAManifest() throws Exception {
    PlanningResult planned = keeping(BRIDGE).plan();
    assertThat(planned.reviewed().openConfirmations())
        .singleElement()
        .satisfies(one -> assertThat(one.question()).contains("network of pve-02"));
  }

  @Test
  void whatIsAtStakeOnTheNodeIsShownBesideTheQuestionAndRecorded() throws Exception {
    Person person = keeping(BRIDGE);
    assertThat(person.plan().plan().changes().getFirst().notes())
        .anySatisfy(note -> assertThat(note).startsWith("guests that run: "))
        .contains("quorum: 1 of 2 votes are left without pve-02, which is NOT enough");
    person.apply();
    try (Stream<Path> files = Files.walk(state)) {
      assertThat(files.filter(Files::isRegularFile))
          .anySatisfy(file ->
              assertThat(Files.readString(file)).contains("1 of 2 votes are left without pve-02"));
    }
  }

  @Test
  void aConfirmedNetworkIsTakenBackByAChangeThatHasItsOwnWayBack() throws Exception {
    Person person = keeping(BRIDGE);
    person.apply();
    String later = file();
    assertThat(later).contains("vmbr5");
    RunResult lapsed = person.goBack(false);
    assertThat(last(lapsed).message()).contains("it was not confirmed within 90 seconds");
    assertThat(file()).as("the later network is back").isEqualTo(later);
    RunResult kept = person.goBack(true);
    assertThat(kept.succeeded()).as(kept.toString()).isTrue();
    assertThat(file()).doesNotContain("vmbr5");
    assertThat(back().state()).isEqualTo(NetworkRollbackTimer.State.CONFIRMED);
    assertThat(pending()).isEmpty();
  }

  @Test
  void aNodeThatIsLostComesBackByItself() throws Exception {
    RunResult result = keeping(DEAD_CARD).apply();
    assertThat(last(result).status()).isEqualTo(StepStatus.FAILED);
    assertThat(last(result).message())
        .contains("was unreachable with its new network and reverted automatically");
    assertThat(file()).isEqualTo(before);
    assertThat(reachable()).isTrue();
    assertThat(keeping(DEAD_CARD).plan().plan().steps()).hasSize(2);
  }

  @Test
  void whatNobodyConfirmsGoesBack() throws Exception {
    RunResult result = person(BRIDGE, NetworkOptions.DEFAULT).apply();
    assertThat(last(result).message()).contains("it was not confirmed within 90 seconds");
    assertThat(file()).isEqualTo(before);
    assertThat(back().reverts()).isEqualTo(1);
  }

  @Test
  void whatAPersonConfirmsElsewhereStays() throws Exception {
    cluster.change(c -> c.time().after(Duration.ofSeconds(30), () -> back().confirm(back().id())));
    RunResult result = person(BRIDGE, NetworkOptions.DEFAULT).apply();
    assertThat(result.succeeded()).as(result.toString()).isTrue();
    assertThat(file()).contains("vmbr5");
  }

  /** Answers the question after some time. */
  private NetworkConfirmation saying(NetworkConfirmation.Decision word) {
    return new NetworkConfirmation() {
      private int asked;

      @Override
      public String offer(String node) {
        return "type " + node + ", or ";
      }

      @Override
      public NetworkConfirmation.@Nullable Decision decision(String node) {
        return ++asked == 20 ? word : null;
      }
    };
  }

  @Test
  void thePersonBeforeTheRunKeepsItByAWord() throws Exception {
    attendant = saying(NetworkConfirmation.Decision.KEEP);
    RunResult result = person(BRIDGE, NetworkOptions.DEFAULT).apply();
    assertThat(result.succeeded()).as(result.toString()).isTrue();
    assertThat(back().state()).isEqualTo(NetworkRollbackTimer.State.CONFIRMED);
    assertThat(file()).contains("vmbr5");
  }

  @Test
  void thePersonBeforeTheRunTakesItBackByAWord() throws Exception {
    attendant = saying(NetworkConfirmation.Decision.TAKE_BACK);
    RunResult result = person(BRIDGE, NetworkOptions.DEFAULT).apply();
    assertThat(last(result).message()).contains("declined", "restored");
    assertThat(file()).isEqualTo(before);
  }

  @Test
  void aWordKeepsNothingWhileTheNodeIsSilent() throws Exception {
    attendant = saying(NetworkConfirmation.Decision.KEEP);
    var options = new NetworkOptions(90, false);
    RunResult result = person(DEAD_CARD, options).apply();
    assertThat(last(result).status()).isEqualTo(StepStatus.FAILED);
    assertThat(file()).isEqualTo(before);
  }

  @Test
  void aReloadThatFailsIsTakenBackAtOnce() throws Exception {
    change(node -> node.network().reloadError("command 'ifreload -a' failed: exit code 1"));
    RunResult result = keeping(BRIDGE).apply();
    assertThat(last(result).message()).contains("ifreload").contains("restored");
    assertThat(file()).isEqualTo(before);
    assertThat(back().state()).isEqualTo(NetworkRollbackTimer.State.REVERTED);
  }

  @Test
  void withoutAWayBackNothingIsApplied() throws Exception {
    shells.fault((_, task) -> task.command().contains("arm") ? "the timer does not start" : null);
    RunResult result = keeping(BRIDGE).apply();
    assertThat(last(result).message()).contains("the timer does not start");
    assertThat(file()).isEqualTo(before);
    assertThat(pending()).isEmpty();
  }

  @Test
  void withoutAShellItIsNotPermitted() throws Exception {
    Proxmox proxmox = new Manager(cluster, state).proxmox;
    var person = new Person("[" + BRIDGE + "]", NetworkOptions.DEFAULT, proxmox, NodeShell.none());
    PlanningResult planned = person.plan();
    assertThat(planned.reviewed().notPermitted()).isTrue();
    assertThat(planned.reviewed().verdicts())
        .filteredOn(Verdict::isBlocked)
        .singleElement()
        .satisfies(one -> assertThat(one.message()).contains("root shell on pve-02"));
  }

  private void killedWhilePending() {
    shells.fault((_, task) -> {
      if (task.command().contains("arm")) {
        throw new IllegalStateException("killed");
      }
      return null;
    });
    assertThatThrownBy(keeping(BRIDGE)::apply).hasStackTraceContaining("killed");
    shells.fault((_, _) -> null);
    assertThat(pending()).contains("vmbr5");
  }

  @Test
  void itsOwnPendingChangesAreNoObstacle() throws Exception {
    killedWhilePending();
    RunResult result = keeping(BRIDGE).apply();
    assertThat(result.succeeded()).as(result.toString()).isTrue();
  }

  @Test
  void whatIsNoLongerWantedIsTakenBack() throws Exception {
    killedWhilePending();
    RunResult result = keeping("{\"iface\": \"vmbr0\", \"type\": \"bridge\"}").apply();
    assertThat(result.steps())
        .extracting(StepResult::step)
        .containsExactly("network/pve-02/revert");
    assertThat(pending()).isEmpty();
  }

  @Test
  void someoneElsesChangesAreNeitherAppliedNorTakenBack() throws Exception {
    var theirs =
        ApiCall.post("/nodes/" + NODE + "/network").with("iface", "vmbr8").with("type", "bridge");
    Person person = keeping(BRIDGE);
    PlanningResult planned = person.plan();
    new Manager(cluster, state).proxmox.call(theirs);
    RunResult result = Manager.run(person.pipeline, person.context, planned);
    assertThat(result.steps().getFirst().status()).isEqualTo(StepStatus.REFUSED);
    assertThat(result.steps().getFirst().message()).contains("someone else");
    assertThat(pending()).contains("vmbr8").doesNotContain("vmbr5");
    assertThat(keeping(BRIDGE).plan().reviewed().blocked()).isTrue();
    assertThat(keeping("{\"iface\": \"vmbr0\", \"type\": \"bridge\"}").plan().plan().unknown())
        .anySatisfy(one -> assertThat(one.reason()).contains("someone else's changes are pending"));
  }

  @Test
  void aSecondAddressThatProxmoxWouldDropIsNotLost() throws Exception {
    String two = before.replace("\tgateway", "\taddress 10.9.9.9/24\n\tgateway");
    change(node ->
        node.network()
            .file(
                two.replace("\taddress 10.9.9.9/24\n", "")
                    .replace("\taddress 10.213", "\taddress 10.9.9.9/24\n\taddress 10.213")));
    String now = file();
    RunResult result = keeping(BRIDGE).apply();
    assertThat(result.steps().getFirst().message()).contains("would drop the address 10.9.9.9/24");
    assertThat(file()).isEqualTo(now);
    assertThat(pending()).isEmpty();
  }

  @Test
  void withActiveHaServicesTheTimeIsShort() throws Exception {
    cluster.change(c -> {
      c.node(NODE).network().cards().add("eth2");
    });
    Manager manager = new Manager(cluster, state);
    manager.proxmox.call(
        ApiCall.post("/nodes/pve-01/qemu")
            .with("vmid", 100)
            .with("name", "ha")
            .with("memory", 512));
    manager.proxmox.sleep(Duration.ofSeconds(20));
    manager.proxmox.call(ApiCall.post("/cluster/ha/resources").with("sid", "vm:100"));
    PlanningResult planned = keeping(BRIDGE).plan();
    assertThat(planned.plan().steps())
        .filteredOn(step -> step.operation() instanceof NetworkOperation.Apply)
        .singleElement()
        .satisfies(step ->
            assertThat(((NetworkOperation.Apply) step.operation()).seconds()).isEqualTo(40));
  }

  private List<String> diff(Person person) throws Exception {
    Step stage = person.plan().plan().steps().getFirst();
    return NetworkPreview.of(person.worker, (NetworkOperation.Stage) stage.operation());
  }

  /** Fails on any write. */
  private record Reading(Proxmox proxmox) implements Proxmox {
    @Override
    public Response answer(ApiCall call) {
      assertThat(call.method()).as(call.toString()).isEqualTo(ApiCall.Method.GET);
      return proxmox.answer(call);
    }

    @Override
    public void close() {}
  }

  @Test
  void aDiffIsShownToWhoMayOnlyRead() throws Exception {
    Proxmox proxmox = new Manager(cluster, state).proxmox;
    var person =
        new Person("[" + BRIDGE + "]", NetworkOptions.DEFAULT, new Reading(proxmox), shells);
    assertThat(diff(person))
        .containsExactly(
            "+auto vmbr5",
            "+iface vmbr5 inet static",
            "+\taddress 10.5.0.1/24",
            "+\tbridge-ports none",
            "+#lab");
    assertThat(pending()).isEmpty();
  }

  @Test
  void aDiffLeavesWhatPivmHasWrittenAsPending() throws Exception {
    killedWhilePending();
    String pending = pending();
    assertThat(diff(keeping(BRIDGE))).contains("+auto vmbr5");
    assertThat(pending()).isEqualTo(pending).contains("vmbr5");
  }

  private Person copyOfWhatProxmoxPrints() {
    Proxmox proxmox = new Manager(cluster, state).proxmox;
    String printed = JsonText.write(proxmox.call(ApiCall.get("/nodes/" + NODE + "/network")));
    return new Person(printed, NetworkOptions.DEFAULT, proxmox, shells);
  }

  /** Manually written files in which Proxmox would also rewrite other interfaces. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        """
        auto bond0
        iface bond0 inet manual
        \tbond-slaves eth1 eth2
        \tbond-mode active-backup
        \tbond-xmit-hash-policy layer2+3
        """,
        """
        iface bond0 inet manual
        \tbond-slaves eth1 eth2
        \tbond-mode 4
        \tbond-primary eth1
        """,
        """
        allow-ovs vmbr1
        iface vmbr1 inet manual
        \tovs_type OVSBridge
        \tovs_ports eth1 bond0 mgmt

        allow-vmbr1 eth1
        iface eth1 inet manual
        \tovs_type OVSPort
        \tovs_bridge vmbr1
        \tovs_options vlan_mode=access tag=5

        allow-vmbr1 bond0
        iface bond0 inet manual
        \tovs_bonds eth2 eth3
        \tovs_type OVSBond
        \tovs_bridge vmbr1
        \tovs_options lacp=active bond_mode=balance-tcp

        allow-vmbr1 mgmt
        iface mgmt inet static
        \taddress 10.77.0.1
        \tnetmask 255.255.255.0
        \tovs_type OVSIntPort
        \tovs_bridge vmbr1
        """,
        """
        allow-hotplug eth1
        iface eth1 inet manual

        iface eth1.7 inet manual
        """
      })
  void whatProxmoxWritesDifferentlyIsNotTakenForSomebodyElses(String more) throws Exception {
    change(node -> {
      node.network().cards().addAll(List.of("eth2", "eth3"));
      node.network().file(before + "\n" + more);
    });
    Person person = keeping(BRIDGE);
    assertThat(copyOfWhatProxmoxPrints().plan().plan().isEmpty()).isTrue();
    assertThat(diff(person)).contains("+auto vmbr5");
    assertThat(pending()).isEmpty();
    RunResult result = person.apply();
    assertThat(result.succeeded()).as(result.toString()).isTrue();
    assertThat(file()).contains("vmbr5");
    assertThat(person.plan().plan().isEmpty()).isTrue();
  }

  @Test
  void nameServersAndHostsAreWrittenAndThenAsDeclared() throws Exception {
    String declared =
        """
        {"dns": {"servers": ["10.0.0.1", "10.0.0.2"]},
         "hosts": [{"address": "10.0.0.5", "names": ["nas"]}]}
        """;
    Proxmox proxmox = new Manager(cluster, state).proxmox;
    var person = new Person(declared, NetworkOptions.DEFAULT, proxmox, NodeShell.none());
    RunResult result = person.apply();
    assertThat(result.succeeded()).as(result.toString()).isTrue();
    assertThat(person.plan().plan().isEmpty()).isTrue();
    cluster.change(c ->
        assertThat(c.node(NODE).network().hosts()).contains("10.0.0.5 nas").contains("pve-02"));
  }

  @Test
  void aRequestForOneSettingLeavesTheOthersAlone() throws Exception {
    keeping(BRIDGE.replace("lab", "by hand")).apply();
    String edited = BRIDGE.replace("10.5.0.1", "10.5.0.2");
    Function<String, DesiredNetwork> read =
        text ->
            NetworkReader.read("n.json", "{\"nodes\": {\"" + NODE + "\": [" + text + "]}}").value();
    RequestedFields fields = RequestedNetwork.between(read.apply(BRIDGE), read.apply(edited));
    Person person = keeping(edited);

    PlanningResult planned =
        person.pipeline.plan(
            Manager.read("[]"),
            new Pipeline.Scope(
                false,
                new TreeSet<>(),
                List.of(person.kind),
                RunOptions.USUAL,
                fields,
                false,
                null),
            Pipeline.ReviewInput.none());
    Manager.run(person.pipeline, person.context, planned);

    assertThat(planned.plan().changes().getFirst().notes())
        .contains("a manual change stays: comments");
    assertThat(file()).contains("address 10.5.0.2/24", "#by hand");
  }
}
