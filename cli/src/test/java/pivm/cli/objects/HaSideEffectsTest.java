package pivm.cli.objects;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.testing.ShortWaits;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.fault.Fault;
import pivm.simulator.fault.Faults;
import pivm.simulator.shape.Shape;

/** What HA does besides a change: how it is predicted, avoided and undone. */
final class HaSideEffectsTest extends CollectionsFixture {
  private static final String PIN =
      "ha-rule add pin type=node-affinity strict=1 comment=why nodes=";

  @Override
  @BeforeEach
  public void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(500), Shape.ZFS);
    guests("");
  }

  private void edit(String commands) {
    for (String command : commands.split("; ", -1)) {
      InProcess.Result result = here().run(command.split(" "));
      assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.DONE);
    }
  }

  private void apply(String commands) {
    edit(commands);
    applied(here().confirmed("apply", "--yes"));
  }

  private void undo() {
    InProcess.Result undo = here().confirmed("undo", "--yes");
    applied(undo);
    assertThat(undo.toString()).doesNotContain("be undone");
  }

  private String ha() {
    return simulation
        .cluster()
        .with(cluster -> {
          var all = new TreeMap<String, Object>();
          cluster.haResources().forEach((sid, one) -> all.put(sid, one.options()));
          cluster
              .haRules()
              .forEach((id, rule) ->
                  all.put(
                      id,
                      Stream.of("resources", "nodes", "strict", "comment")
                          .map(key -> key + rule.text(key))
                          .toList()));
          return all.toString();
        });
  }

  private String node(int vmid) {
    return simulation
        .cluster()
        .with(cluster -> Objects.requireNonNull(cluster.findGuest(vmid)).node());
  }

  private static String fresh(int vmid, String fields) {
    return "{%s, 'storage': 'local-zfs:1', %s}"
        .formatted(NEW_GUEST.replace("300", "" + vmid).replace("web", "web" + vmid), fields);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "guest set 102 ha=null",
        "guest set 102 ha=null; guest set 103 ha=null",
        "guest set 102 ha=null; guest set 103 ha=null; ha-rule remove pin",
        "guest set 102 ha.state=started ha.max_restart=5"
      })
  void anUndoRestoresHaAsItWas(String change) {
    apply(
        "import 102 103; "
            + PIN
            + "pve-2; guest set 102 ha.rules=pin ha.state=ignored ha.max_restart=3 ha.failback=false; guest set 103 ha.rules=pin");
    simulation
        .cluster()
        .change(cluster ->
            cluster.haResources().values().forEach(one -> one.options().put("comment", "kept")));
    String before = ha();
    edit(change);
    here().confirmed("apply", "--yes");
    assertThat(ha()).isNotEqualTo(before);
    undo();
    assertThat(ha()).isEqualTo(before);
  }

  @Test
  void emptyingARulesListNamesTheGuestsThatStay() {
    edit("import 102; " + PIN + "pve-2; guest set 102 ha.rules=pin");
    assertThat(pivm("ha-rule", "set", "pin", "resources="))
        .contains("stays in pin", "pivm guest set 102 ha.rules=");
  }

  @Test
  void anUndoLeavesARuleThatHasNoEntry() throws IOException {
    apply("import 103; " + PIN + "pve-1,pve-2 resources=vm:102");
    declare("ha-rules", "");
    apply("guest set 103 ha.rules=pin ha.failback=false");
    undo();
    assertThat(ha()).contains("resourcesvm:102").doesNotContain("failback=0");
    assertThat(pivm("guest", "remove", "102"))
        .contains("the HA rule pin", "the replication job 102-0");
  }

  @Test
  void newGuestsArePlacedByTheRulesOfTheirPlan() throws IOException {
    String apart =
        "'node_policy': 'pack', 'state': 'stopped', 'ha': {'state': 'stopped', 'rules': ['apart']}";
    guests(
        String.join(
            ",",
            fresh(300, "'state': 'stopped', 'ha': {'state': 'stopped'}"),
            fresh(301, "'state': 'stopped', 'ha': {'state': 'stopped', 'rules': ['pin']}"),
            fresh(302, "'state': 'stopped', 'replicate': 'pve-2'"),
            fresh(303, "'state': 'stopped'"),
            fresh(304, apart),
            fresh(305, apart)));
    apply(
        PIN
            + "pve-1 resources=ct:300; replication-job add 303-0 target=pve-2; ha-rule add apart type=resource-affinity affinity=negative");
    assertThat(Stream.of(300, 301, 302, 303).map(this::node)).containsOnly("pve-1");
    assertThat(node(304)).isNotEqualTo(node(305));
  }

  @Test
  void newGuestsArePlacedInTheZoneOfTheirPlan() throws IOException {
    String card = "'state': 'stopped', 'net0': 'name=eth0,bridge=inner'";
    guests(fresh(300, card) + "," + fresh(301, card));
    apply("sdn-zone add one type=simple nodes=pve-2; sdn-vnet add inner zone=one");
    assertThat(Stream.of(300, 301).map(this::node)).containsOnly("pve-2");
  }

  @Test
  void aCloneIsBlockedIfItsOnlyNodeDoesNotSuitIt() {
    edit(
        "usb-mapping add radio map=node=pve-1,id=10c4:ea60; "
            + PIN
            + "pve-1; guest add 109 type=vm hostname=radio template=104 usb0=mapping=radio ha.state=started ha.rules=pin");
    assertThat(pivm("plan")).contains("the HA rule pin doesn't allow pve-2");
    edit("ha-rule set pin nodes=pve-2");
    assertThat(pivm("plan")).contains("can't start on pve-2: the mapping usb/radio");
  }

  @Test
  void pinningAStoppedVmAwayFromItsDeviceIsReported() {
    apply(
        "import 102; usb-mapping add radio map=node=pve-2,id=10c4:ea60; guest set 102 usb0=mapping=radio state=stopped ha.state=stopped");
    edit(PIN + "pve-1 resources=vm:102");
    assertThat(pivm("plan")).contains("needs approval", "usb/radio has no entry for pve-1");
  }

  @Test
  void aStartThatDrivesAnotherGuestAwayNeedsApproval() {
    here().confirmed("guest", "stop", "102", "--yes");
    apply(
        "ha-rule add apart type=resource-affinity affinity=negative resources=vm:102,ct:103; datacenter-options set crs=ha-rebalance-on-start=1");
    assertThat(pivm("guest", "remove", "102")).contains("left alone in the HA rule apart");
    assertThat(pivm("guest", "start", "102", "--yes"))
        .contains("HA restart lxc 103", "--confirm", "ha-rebalance-on-start");
    here().confirmed("guest", "start", "102", "--yes");
    simulation.cluster().advance(Duration.ofMinutes(30));
    assertThat(List.of(node(102), node(103))).containsExactly("pve-2", "pve-1");
  }

  @Test
  void haMovesAGuestOnceItFailsBack() {
    apply(
        "import 103; guest set 103 ha.failback=false; ha-rule add home type=node-affinity nodes=pve-1 resources=ct:103");
    assertThat(node(103)).isEqualTo("pve-2");
    edit("guest set 103 ha.failback=true");
    here().confirmed("apply", "--yes");
    simulation.cluster().advance(Duration.ofMinutes(30));
    assertThat(node(103)).isEqualTo("pve-1");
  }

  @Test
  void aDiskOnAStorageThatTheTargetLacksBreaksReplication() {
    apply("storage add fast type=zfspool pool=rpool/fast content=images nodes=pve-1");
    edit("import 100; guest set 100 scsi5=fast:1");
    assertThat(pivm("plan"))
        .contains("needs approval", "its replication fails: pve-2 has no storage fast");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ha=null", "state=stopped ha.state=stopped", "state=stopped ha=null"})
  void anUndoKeepsTheDeclaredStateInAgreementWithHa(String fields) {
    apply("import 103; guest set 103 state=running");
    apply("guest set 103 " + fields);
    undo();
    assertThat(folder.resolve(ResourceKinds.GUESTS.path()))
        .content()
        .contains("running", "started");
  }

  @Test
  void anUndoStopsAGuestThatHaHasStarted() throws IOException {
    guests(fresh(300, "'state': 'stopped'"));
    applied(here().confirmed("apply", "--yes"));
    apply("guest set 300 state=running ha.state=started");
    simulation.cluster().advance(Duration.ofMinutes(2));
    undo();
    assertThat(folder.resolve(ResourceKinds.GUESTS.path()))
        .content()
        .doesNotContain("running", "started");
  }

  @Test
  void aRecreatedGuestKeepsTheHaSettingsThatItsEntryOmits() throws IOException {
    guests(fresh(300, "'state': 'stopped', 'ha': {'state': 'stopped'}"));
    apply(PIN + "pve-1 resources=ct:300");
    simulation
        .cluster()
        .change(cluster ->
            cluster.haResources().values().forEach(one -> one.options().put("failback", "0")));
    String before = ha();
    applied(here().confirmed("guest", "recreate", "300", "--yes"));
    assertThat(ha()).isEqualTo(before);
  }

  @Test
  void anUndoStartsAGuestThatHaIgnoresWithoutHandingItToHa() {
    apply("import 103; guest set 103 state=running ha.state=ignored");
    apply("guest set 103 state=stopped");
    undo();
    assertThat(folder.resolve(ResourceKinds.GUESTS.path()))
        .content()
        .contains("running", "ignored");
  }

  @ParameterizedTest
  @ValueSource(strings = {"guest set 103 ha=null", "guest set 102 ha=null; guest set 103 ha=null"})
  void anUndoKeepsTheRulesOfAGuestThatFailedToLeaveHa(String change) {
    apply(
        "import 102 103; " + PIN + "pve-2; guest set 102 ha.rules=pin; guest set 103 ha.rules=pin");
    String before = ha();
    edit(change);
    applyFailingAt(request -> request.path().endsWith("103"));

    undo();

    assertThat(pivm("ha-rule", "set", "pin", "resources="))
        .contains("guest set 102 ha.rules=", "guest set 103 ha.rules=");

    assertThat(ha()).isEqualTo(before);
  }

  @Test
  void anUndoTakesGuestsOutOfARuleThatAnotherFailedToJoin() throws IOException {
    guests(fresh(300, "'state': 'stopped', 'ha': {'state': 'stopped'}"));
    apply("import 102 103; " + PIN + "pve-1,pve-2 resources=ct:300");
    declare("ha-rules", "");
    String before = ha();
    edit("guest set 102 ha.rules=pin; guest set 103 ha.rules=pin");
    var joins = new AtomicInteger();
    applyFailingAt(request -> request.path().endsWith("/pin") && joins.incrementAndGet() == 2);

    undo();

    assertThat(ha()).isEqualTo(before);
  }

  @Test
  @ShortWaits
  void aLostRequestToTakeAnIgnoredGuestOutOfHaIsRepeated() {
    apply("import 103; guest set 103 ha.state=ignored");
    Faults.in(simulation.cluster())
        .once(
            request -> request.isWrite() && request.path().contains("/ha/resources/"),
            new Fault.LoseRequest());
    apply("guest set 103 ha=null");
    assertThat(ha()).doesNotContain("ct:103");
  }

  @Test
  void exchangingAMappedDeviceNeedsApprovalOnlyIfAVmUsesIt() {
    apply("usb-mapping add radio map=node=pve-2,id=10c4:ea60");
    edit("usb-mapping set radio map=node=pve-2,id=10c4:ea61");
    assertThat(pivm("plan")).contains("ea61").doesNotContain("needs approval");
    apply("import 102; guest set 102 usb0=mapping=radio state=stopped ha.state=stopped");
    edit("usb-mapping set radio map=node=pve-2,id=10c4:ea62");
    assertThat(pivm("plan")).contains("needs approval", "from the guests that use it");
  }

  @Test
  void anEditSaysThatARuleWithoutAListKeepsTheGuest() {
    edit("import 102; " + PIN + "pve-2; guest set 102 ha.rules=pin");
    assertThat(pivm("guest", "set", "102", "ha.rules=")).contains("ha-rule set pin resources=");
    edit("guest set 102 ha.rules=pin; ha-rule set pin resources=ct:103");
    assertThat(pivm("guest", "set", "102", "ha.rules=")).doesNotContain("ha-rule set");
  }

  @Test
  void anEditSaysThatReplicationIsDeclaredTwice() {
    edit("import 100; import replication-jobs");
    assertThat(pivm("guest", "set", "100", "replicate=pve-2")).contains("in one place only");
  }

  private void applyFailingAt(Predicate<SimRequest> write) {
    Faults faults =
        Faults.in(simulation.cluster())
            .once(
                request -> request.isWrite() && write.test(request),
                new Fault.ErrorResponse(500, "disk full"));
    here().confirmed("apply", "--yes");
    assertThat(faults.history()).hasSize(1);
  }
}
