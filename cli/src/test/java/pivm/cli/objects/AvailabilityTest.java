package pivm.cli.objects;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.cli.InProcess;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.orders.ClusterManager;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.edit.ManifestDifference;
import pivm.engine.rails.Actor;
import pivm.engine.request.Request;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.json.Doc;
import pivm.simulator.shape.Shape;

/** HA rules, replication jobs and mappings. */
final class AvailabilityTest extends CollectionsFixture {
  private static final String STICK =
      "{'id': 'stick', 'map': ['node=pve-1,id=1234:5678', 'node=pve-2,id=1234:5678']}";

  @Override
  @BeforeEach
  public void start() throws IOException {
    start(Shape.ZFS);
  }

  private void start(Shape shape) throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(500), shape);
    guests("");
  }

  private static String vm(int vmid, String fields) {
    return existing(vmid, fields).replace("lxc", "vm");
  }

  private List<String> targets(int vmid) {
    return simulation
        .cluster()
        .with(cluster ->
            cluster.replication().jobsOf(vmid).stream().map(job -> job.target()).toList());
  }

  private String members(String rule) {
    return simulation
        .cluster()
        .with(cluster ->
            String.valueOf(cluster.haRules().getOrDefault(rule, new Doc()).text("resources")));
  }

  private static String web(int vmid, String node, String state) {
    return "{%s, 'storage': 'local-zfs:4', 'node': '%s', 'state': '%s', 'replicate': ['pve-1', 'pve-2'], 'ha': {'rules': ['apart']}}"
        .formatted(NEW_GUEST.replace("300", "" + vmid).replace("web", "web" + vmid), node, state);
  }

  @Test
  void onePlanCreatesGuestsWithTheirRuleReplicationAndMapping() throws IOException {
    guests(
        web(300, "pve-1", "running")
            + ","
            + web(301, "pve-2", "running")
            + ","
            + vm(104, "'options': {'usb0': 'mapping=stick'}, 'restart': 'allowed'"));
    declare("ha-rules", "{'id': 'apart', 'type': 'resource-affinity', 'affinity': 'negative'}");
    declare("usb-mappings", STICK);
    applied(here().confirmed("apply", "--yes"));
    assertThat(members("apart")).isEqualTo("ct:300,ct:301");
    assertThat(targets(300)).containsExactly("pve-2");
    assertThat(targets(301)).containsExactly("pve-1");

    applied(here().confirmed("guest", "recreate", "300", "--yes"));
    assertThat(members("apart")).isEqualTo("ct:300,ct:301");

    guests(web(300, "pve-1", "absent") + "," + web(301, "pve-2", "absent"));
    applied(here().confirmed("apply", "--yes"));
    declare("usb-mappings", "{'id': 'stick', 'map': 'node=pve-1,id=1234:5678'}");
    assertThat(pivm("plan"))
        .contains(
            "needs approval", "can no longer start: the mapping usb/stick has no entry for pve-2");
    declare("usb-mappings", "{'id': 'stick', 'state': 'absent'}");
    assertThat(pivm("plan")).contains("104 build uses it");
  }

  @Test
  void aJobThatTurnsRoundIsStillAsDeclared() throws IOException {
    guests(
        vm(
            100,
            "'replicate': 'pve-2', 'replicate_schedule': '*/5', 'node': 'pve-2', 'node_policy': 'pin'"));
    applied(here().confirmed("apply", "--yes"));
    assertThat(targets(100)).containsExactly("pve-1");
    declare("replication-jobs", "{'id': '100-0', 'target': 'pve-2', 'schedule': '*/5'}");
    assertThat(pivm("validate"))
        .contains("cluster/ha.json:1", ResourceKinds.GUESTS.path(), "one place only");
    guests("");
    applied(here().run("apply", "--yes"));
  }

  @Test
  void removingAJobNamesWhatIsLost() throws IOException {
    declare("replication-jobs", "{'id': '102-0', 'disable': true}");
    assertThat(pivm("plan")).contains("needs approval", "no longer replicated to pve-1");
    declare("replication-jobs", "{'id': '102-0', 'state': 'absent'}");
    assertThat(pivm("plan"))
        .contains("delete the replica on pve-1", "would no longer come back if pve-2 fails");
    declare("replication-jobs", "");
    guests(vm(102, "'replicate': null"));
    pivm("apply", "--yes");
    assertThat(targets(102)).hasSize(1);
    applied(here().confirmed("apply", "--yes"));
    assertThat(targets(102)).isEmpty();
  }

  @Test
  void aRuleThatMovesGuestsNeedsApproval() throws IOException {
    String rule =
        "{'id': 'home', 'type': 'node-affinity', 'resources': 'vm:102,ct:103', 'nodes': '%s', 'strict': %s}";
    declare("ha-rules", rule.formatted("pve-1", false));
    assertThat(pivm("plan"))
        .contains(
            "needs approval", "migrated by HA to pve-1", "stopped by HA and restarted on pve-1");
    declare("ha-rules", rule.formatted("pve-2", true));
    assertThat(pivm("plan")).contains("needs approval", "would no longer come back if pve-2 fails");
    declare("ha-rules", rule.formatted("pve-2", false));
    applied(here().run("apply", "--yes"));

    String renamed = rule.replace("home", "new").formatted("pve-2", false);
    declare("ha-rules", renamed);
    assertThat(pivm("plan")).contains("only be in one node-affinity rule");
    declare("ha-rules", "'others': 'remove', ", renamed);
    applied(here().confirmed("apply", "--yes"));
  }

  @Test
  void severalGuestsJoinAnUndeclaredRuleInOnePlan() throws IOException {
    declare(
        "ha-rules",
        "{'id': 'any', 'type': 'node-affinity', 'resources': 'vm:102', 'nodes': 'pve-1,pve-2'}");
    applied(here().run("apply", "--yes"));
    declare("ha-rules", "");
    guests(
        existing(101, "'ha': {'rules': ['any']}")
            + ","
            + existing(103, "'ha': {'rules': ['any']}"));
    applied(here().run("apply", "--yes"));
    assertThat(members("any")).isEqualTo("ct:101,ct:103,vm:102");
  }

  @Test
  void importedRulesFollowTheGuestsEntries() throws IOException {
    stop();
    start(Shape.CEPH);
    pivm("import");
    applied(here().run("import", "ha"));
    applied(here().run("guest", "forget", "104"));
    pivm("guest", "set", "101", "ha.rules=dns-apart");
    assertThat(pivm("plan"))
        .contains(
            "needs approval",
            "restarted on pve-2",
            "dns-2 would no longer come back if pve-3 fails");
    pivm("guest", "set", "100", "replicate=pve-2");
    assertThat(pivm("plan")).contains("no disk to replicate");
  }

  @Test
  void healthProposesTheEntryThatMendsAGap() {
    pivm("import");
    String command = "guest set 104 ha.state=started replicate=pve-1";
    assertThat(pivm("health", "--if-down", "pve-2")).contains("pivm " + command);
    pivm(command.split(" "));
    assertThat(pivm("plan")).contains("would now come back if pve-2 fails");
    applied(here().run("apply", "--yes"));
    applied(here().run("import", "ha"));
    simulation.cluster().advance(Duration.ofMinutes(2));
    assertThat(pivm("health", "--if-down", "pve-2")).doesNotContain("stays down");
  }

  @Test
  void anEditOfOneGuestOnlyRequestsItsOwnJobs(@TempDir Path earlier) throws Exception {
    String drifted = vm(100, "'replicate': null") + ",";
    guests(drifted + vm(104, "'restart': 'never'"));
    SafeFile.write(
        earlier.resolve(ResourceKinds.GUESTS.path()),
        Files.readString(folder.resolve(ResourceKinds.GUESTS.path())));
    guests(drifted + vm(104, "'replicate': 'pve-1'"));
    RequestedFields fields = ManifestDifference.between(workspace(earlier), workspace(folder));
    try (ClusterManager manager =
        ClusterManager.open(
            workspace(folder),
            new ManagerCaller(new Actor.Human("test"), "test", NetworkConfirmation.NOBODY))) {
      assertThat(manager.plan(Request.Reconcile.usual().only(fields)).planned().plan().steps())
          .extracting(step -> step.id())
          .containsExactly("replication-jobs/104-0/create");
    }
  }

  private Workspace workspace(Path root) {
    return new Workspace(root, root, root, here().environment(), Map.of(), _ -> {});
  }

  @Test
  void wrongValuesAreRefusedWithTheRightForm() throws IOException {
    declare(
        "ha-rules",
        "{'id': 'r1', 'type': 'node-affinity', 'resources': [100], 'nodes': 'pve-1:1,pve-1:2', 'affinity': 'positive'}, {'id': 'r9', 'type': 'resource-affinity', 'strict': true}");
    declare(
        "directory-mappings",
        "{'id': 'd1', 'map': ['node=a,path=/a', 'node=a,path=/b']}, {'id': 'd2', 'map': 'node=a,path=b'}");
    guests(vm(100, "'replicate': 'pve_2', 'replicate_schedule': '0 2 * * *'"));
    assertThat(pivm("validate"))
        .contains(
            "vm:VMID",
            "two priorities for pve-1",
            "only of node-affinity",
            "several directories for a",
            "absolute path",
            "not the name of a node",
            "replicate_schedule");
  }

  @Test
  void aRuleThatAvoidsNodesIsNotTakenForItsOpposite() throws IOException {
    String rule =
        "{'id': 'away', 'type': 'node-affinity', 'resources': 'vm:102', 'nodes': '%s', 'affinity': '%s'}";
    declare("ha-rules", rule.formatted("pve-2:1", "negative"));
    assertThat(pivm("validate")).contains("has priorities");
    declare("ha-rules", rule.formatted("pve-2", "negative"));
    assertThat(pivm("plan")).contains("needs approval");
    declare("ha-rules", rule.formatted("pve-1", "negative"));
    assertThat(pivm("plan", "--commands")).contains("--affinity negative");
    assertThat(pivm("plan")).doesNotContain("needs approval");
    declare("ha-rules", rule.formatted("pve-2", "positive"));
    applied(here().run("apply", "--yes"));
    // The simulator's schema predates such rules.
    simulation
        .cluster()
        .change(cluster ->
            cluster
                .haRules()
                .getOrDefault("away", new Doc())
                .put("nodes", "pve-1")
                .put("affinity", "negative"));
    declare("ha-rules", "");
    applied(here().run("import", "ha-rules"));
    assertThat(folder.resolve("cluster/ha.json")).content().contains("negative");
    declare("ha-rules", rule.formatted("pve-2", "positive"));
    applied(here().run("apply", "--yes"));
  }

  @Test
  void aCpuModelIsCreatedBeforeItsVmUsesItAndStaysWhileItDoes() throws IOException {
    declare("cpu-models", "{'id': 'custom-fleet', 'reported-model': 'qemu64'}");
    assertThat(pivm("validate")).contains("without the prefix custom-");
    declare("cpu-models", "{'id': 'fleet', 'reported-model': 'qemu64', 'flags': '+aes, -pcid'}");
    guests(vm(104, "'cpu': 'custom-fleet', 'options': {'kvm': false}, 'restart': 'allowed'"));
    applied(here().confirmed("apply", "--yes"));

    declare("cpu-models", "{'id': 'fleet', 'state': 'absent'}");
    assertThat(pivm("plan")).contains("104 build uses it");
    guests(vm(104, "'cpu': 'qemu64', 'restart': 'allowed'"));
    applied(here().confirmed("apply", "--yes"));
  }

  @Test
  void importingEverythingDeclaresARulesGuestsOnlyOnce() throws IOException {
    stop();
    start(Shape.CEPH);
    applied(here().run("import", "--all"));
    pivm("guest", "set", "101", "ha.rules=dns-apart");
    assertThat(pivm("plan")).contains("needs approval", "restarted on pve-2");
    assertThat(folder.resolve("cluster/ha.json")).content().doesNotContain("ct:", "vm:");
  }

  @Test
  void aKindThatAnOlderProxmoxLacksDoesNotFailTheWholeImport() {
    simulation
        .cluster()
        .intercept((request, answer) ->
            request.path().endsWith("/custom-cpu-models")
                ? SimResponse.empty(501, "Method 'GET " + request.path() + "' not implemented")
                : answer.apply(request));
    InProcess.Result imported = here().run("import", "--all");
    applied(imported);
    assertThat(imported.err()).contains("CPU models: this version of Proxmox has no API");
  }

  private static String stopped(int vmid, String fields) {
    return "{%s, 'storage': 'local-zfs:1', 'node': 'pve-1', 'state': 'stopped'%s}"
        .formatted(NEW_GUEST.replace("300", "" + vmid).replace("web", "web" + vmid), fields);
  }

  @Test
  void aRuleWaitsForTheChangeThatEndsItsConflict() throws IOException {
    String ha = ", 'ha': {'state': 'stopped'}";
    guests(stopped(300, ha) + "," + stopped(301, ha));
    String rules =
        "{'id': 'apart', 'type': 'resource-affinity', 'affinity': 'negative', 'resources': 'ct:300,ct:301', 'disable': %s},"
            + "{'id': 'one', 'type': 'node-affinity', 'resources': 'ct:300', 'nodes': 'pve-1'},"
            + "{'id': 'two', 'type': 'node-affinity', 'resources': 'ct:301', 'nodes': '%s'}";
    declare("ha-rules", rules.formatted(true, "pve-1"));
    applied(here().confirmed("apply", "--yes"));

    declare("ha-rules", rules.formatted(false, "pve-2"));
    applied(here().confirmed("apply", "--yes"));

    // Only an edit of Proxmox's file can bring the conflict back.
    simulation
        .cluster()
        .intercept((request, answer) -> {
          SimResponse response = answer.apply(request);
          if (request.path().equals("/cluster/ha/rules")
              && response.data() instanceof List<?> all) {
            all.stream()
                .map(Doc.class::cast)
                .filter(rule -> rule.has("nodes"))
                .forEach(rule -> rule.put("nodes", "pve-1"));
          }
          return response;
        });
    declare("ha-rules", rules.formatted(false, "").replaceFirst(",\\{'id': 'two.*", ""));
    assertThat(pivm("plan")).contains("HA ignores it");
    simulation.cluster().intercept((request, answer) -> answer.apply(request));
    declare("ha-rules", rules.formatted(false, "pve-2"));

    pivm("guest", "set", "301", "state=absent");
    here().confirmed("apply", "--yes");
    assertThat(pivm("plan")).contains("in sync", "pivm ha-rule remove two");
  }

  @Test
  void anUndoThatRevertsAGuestsEntryLeavesNothingInItsRule() throws IOException {
    String ha = ", 'ha': {'state': 'stopped', 'rules': ['home']}";
    declare("ha-rules", "{'id': 'home', 'type': 'node-affinity', 'nodes': 'pve-1'}");
    guests(stopped(300, ha) + "," + stopped(301, ""));
    applied(here().confirmed("apply", "--yes"));
    guests(stopped(300, ha) + "," + stopped(301, ha));
    applied(here().confirmed("apply", "--yes"));

    InProcess.Result undo = here().confirmed("undo", "--yes");

    applied(undo);
    assertThat(undo.toString()).doesNotContain("be undone");
    assertThat(members("home")).isEqualTo("ct:300");
  }

  @Test
  void aGuestIsDestroyedWithItsReplicaIfItsEntrySaysSo() throws IOException {
    guests(vm(102, "'state': 'absent', 'replicate': null"));
    assertThat(pivm("plan"))
        .contains("Delete the replica on pve-1")
        .doesNotContain("replica stays");
    applied(here().confirmed("apply", "--yes"));
  }

  @Test
  void aMappingThatIsWrittenAsAHostGetsTheRightForm() throws IOException {
    guests(vm(104, "'options': {'usb0': 'host=stick'}"));
    assertThat(pivm("validate")).contains("write mapping=stick");
  }

  @Test
  void anUndoRemovesANewRuleWithItsNewGuest() throws IOException {
    declare("ha-rules", "{'id': 'home', 'type': 'node-affinity', 'nodes': 'pve-1'}");
    guests(stopped(300, ", 'ha': {'state': 'stopped', 'rules': ['home']}"));
    applied(here().confirmed("apply", "--yes"));

    applied(here().confirmed("undo", "--yes"));
  }

  private void importTwoRules(boolean rulesFirst) throws IOException {
    String rule =
        "{'id': '%s', 'type': 'node-affinity', 'nodes': 'pve-1,pve-2', 'resources': '%s'}";
    guests(existing(101, "'ha': {'state': 'started'}"));
    declare(
        "ha-rules", rule.formatted("one", "ct:101") + "," + rule.formatted("two", "vm:102,ct:103"));
    applied(here().confirmed("apply", "--yes"));
    guests("");
    if (!rulesFirst) {
      declare("ha-rules", "");
    }
    pivm("import");
    applied(here().run("import", "ha"));
  }

  private void applyAndUndo() {
    applied(here().confirmed("apply", "--yes"));
    InProcess.Result undo = here().confirmed("undo", "--yes");
    applied(undo);
    assertThat(undo.toString()).doesNotContain("be undone");
  }

  @Test
  void guestsThatAreImportedAfterTheirRulesDoNotNameThemAgain() throws IOException {
    importTwoRules(true);
    assertThat(folder.resolve(ResourceKinds.GUESTS.path())).content().doesNotContain("rules");
    pivm("guest", "set", "103", "ha.rules=one");
    assertThat(pivm("validate"))
        .contains(
            "ct:103 is in one through its ha.rules at " + ResourceKinds.GUESTS.path(),
            "in two through resources at cluster/ha.json");
    pivm("ha-rule", "set", "two", "resources=vm:102");
    applyAndUndo();
    assertThat(members("two")).isEqualTo("ct:103,vm:102");
  }

  @Test
  void anUndoReturnsAGuestsEntryToItsRule() throws IOException {
    importTwoRules(false);
    Path file = folder.resolve(ResourceKinds.GUESTS.path());
    pivm("guest", "set", "103", "ha.rules=one");
    applyAndUndo();
    pivm("ha-rule", "add", "three", "type=node-affinity", "nodes=pve-2");
    pivm("guest", "set", "103", "ha.rules=three");
    applyAndUndo();
    String naming = Files.readString(file);
    pivm("ha-rule", "remove", "one");
    assertThat(here().run("validate").exit()).isEqualTo(ExitCode.DONE);
    Files.writeString(file, naming);
    assertThat(pivm("validate")).contains("pivm guest set 101 ha.rules=");
    pivm("guest", "set", "101", "ha.rules=");
    applyAndUndo();
    assertThat(members("one")).isEqualTo("ct:101");
    assertThat(file).content().doesNotContain("three");
    assertThat(folder.resolve("cluster/ha.json")).content().doesNotContain("ct:103");
  }

  @Test
  void anUndoTakesABackupJobOutOfAGuestsEntry() throws IOException {
    declare(
        "backup-jobs", "{'id': 'late', 'schedule': '03:00', 'storage': 'local', 'vmid': [100]}");
    applied(here().confirmed("apply", "--yes"));
    guests(vm(104, "'backup_job': 'late'"));
    applyAndUndo();
    assertThat(folder.resolve(ResourceKinds.GUESTS.path())).content().doesNotContain("backup_job");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          104 | 'replicate': ['pve-1', 'pve-2']
          102 | 'replicate': null
          102 | 'replicate': 'pve-1', 'replicate_schedule': '*/7'
          """)
  void anUndoRevertsAGuestsReplicationInItsEntryToo(int vmid, String fields) throws IOException {
    var before = targets(vmid);
    guests(vm(vmid, fields));
    applied(here().confirmed("apply", "--yes"));
    applied(here().confirmed("undo", "--yes"));
    assertThat(targets(vmid)).isEqualTo(before);
  }

  @Test
  void anEntryKeepsItsReplicationIfTheUndoFails() throws IOException {
    guests(vm(104, "'replicate': 'pve-1'"));
    applied(here().confirmed("apply", "--yes"));
    simulation
        .cluster()
        .intercept((request, answer) ->
            request.isWrite() && request.path().contains("/replication")
                ? SimResponse.empty(500, "refused")
                : answer.apply(request));
    assertThat(here().confirmed("undo", "--yes").exit()).isNotEqualTo(ExitCode.DONE);
    assertThat(pivm("plan")).contains("in sync");
  }

  @Test
  void changingWhetherAMappingIsMediatedNeedsApproval() throws IOException {
    String gpu = "{'id': 'gpu', 'map': ['node=pve-1,path=0000:e1:00.0,id=10de:2231'], 'mdev': %s}";
    declare("pci-mappings", gpu.formatted(true));
    applied(here().run("apply", "--yes"));
    declare("pci-mappings", gpu.formatted(false));
    assertThat(pivm("plan")).contains("needs approval", "unless mdev matches");
  }

  @ParameterizedTest
  @CsvSource({"ha.failback=false, ha.failback=true", "ha.state=ignored, ha.state=started"})
  void aGuestsOwnChangeThatMakesHaMoveItNeedsApproval(String stays, String moves)
      throws IOException {
    guests(existing(103, "'ha': {'state': 'started', 'failback': true}"));
    here().confirmed("apply", "--yes");
    pivm("guest", "set", "103", stays);
    applied(here().confirmed("apply", "--yes"));
    addRule("home", "ct:103", "nodes", "pve-1");
    assertThat(pivm("undo", "--yes")).contains("needs approval", "restarted on pve-1");
    pivm("guest", "set", "103", moves);
    assertThat(pivm("apply", "--yes")).contains("needs approval", "restarted on pve-1");
  }

  private void addRule(String id, String resources, String key, String value) {
    Doc rule =
        new Doc()
            .put("rule", id)
            .put("type", key.equals("nodes") ? "node-affinity" : "resource-affinity")
            .put("resources", resources)
            .put(key, value);
    simulation.cluster().change(cluster -> cluster.haRules().put(id, rule));
  }

  @Test
  void aChangeThatDrivesAnotherGuestAwayIsTheOneThatWaits() throws IOException {
    guests(vm(102, "'ha': {'state': 'ignored'}"));
    applied(here().confirmed("apply", "--yes"));
    addRule("apart", "ct:103,vm:102", "affinity", "negative");
    guests(vm(102, "'ha': {'state': 'started'}") + "," + existing(103, "'options': {'tags': 'a'}"));
    assertThat(pivm("plan")).contains("HA restart lxc 103").doesNotContain("restart this guest");
  }

  @Test
  void endingAConflictNeedsApprovalIfTheRevivedRuleMovesAGuest() throws IOException {
    addRule("one", "vm:102", "nodes", "pve-2");
    addRule("two", "ct:103,vm:102", "nodes", "pve-1");
    guests(vm(102, "'ha': null"));
    assertThat(pivm("plan")).contains("HA restart lxc 103");
    guests(existing(103, "'options': {'tags': 'a'}"));
    declare("ha-rules", "{'id': 'one', 'disable': true}");
    assertThat(pivm("plan")).contains("HA restart lxc 103").doesNotContain("restart this guest");
  }

  @Test
  void whateverExposesGuestsToRebalancingNeedsApproval() throws IOException {
    for (String crs :
        List.of("ha=basic", "ha=static", "ha=static,ha-auto-rebalance-hold-duration=1")) {
      pivm("datacenter-options", "set", "crs=ha-auto-rebalance=1," + crs);
      assertThat(pivm("plan")).contains("needs approval", "at any time");
      applied(here().confirmed("apply", "--yes"));
    }
    guests(vm(104, "'ha': {'state': 'started'}"));
    assertThat(pivm("plan")).contains("needs approval", "migrated by HA at any time");
  }

  @Test
  void onlyTheRemovalOfAJobIsAskedAboutItsLoss() throws IOException {
    guests(vm(102, "'replicate': null, 'options': {'tags': 'a'}"));
    assertThat(pivm("plan")).containsOnlyOnce("needs approval:").contains("by removing");
  }

  @ParameterizedTest
  @CsvSource({"replicate=pve-2", "restart=never"})
  void theAdviceForDeletingAReplicaWorks(String field) throws IOException {
    guests(vm(100, "'restart': 'allowed'"));
    pivm("guest", "set", "100", field);
    String advice = pivm("guest", "remove", "100").split("first run: ", 2)[1].split("\\.", 2)[0];
    for (String command : advice.split("; ", -1)) {
      String[] words = command.replace("pivm ", "").replace("apply", "apply --yes").split(" ", -1);
      assertThat((command.contains("apply") ? here().confirmed(words) : here().run(words)).exit())
          .isEqualTo(ExitCode.DONE);
    }
    assertThat(targets(100)).isEmpty();
    applied(here().confirmed("guest", "remove", "100", "--yes"));
  }

  @Test
  void aJobThatItsGuestDeclaresGetsNoSecondEntry() throws IOException {
    guests(vm(100, "'replicate': 'pve-2'"));
    assertThat(pivm("replication-job", "remove", "100-0"))
        .contains("pivm guest set 100 replicate=null");
    assertThat(pivm("plan")).contains("in sync");
  }

  @Test
  void leavingHaNamesTheRulesThatAreLost() throws IOException {
    declare(
        "ha-rules",
        "{'id': 'pin', 'type': 'node-affinity', 'resources': 'vm:102', 'nodes': 'pve-2'}");
    applied(here().confirmed("apply", "--yes"));
    declare("ha-rules", "");
    guests(vm(102, "'ha': null"));
    assertThat(pivm("apply", "--yes"))
        .contains("out of the HA rule pin, which is then deleted", "--confirm");
    applyAndUndo();
    assertThat(members("pin")).isEqualTo("vm:102");
  }

  @Test
  void aWrongPartOfADeviceIsExplained() throws IOException {
    declare("usb-mappings", "{'id': 'stick', 'map': 'node=pve-1,id=1234:5678,path=3-2-2.4'}");
    assertThat(pivm("validate")).contains("write BUS-PORT");
    declare(
        "usb-mappings",
        "{'id': 'stick', 'map': [{'node': 'pve-1', 'id': '1234:5678', 'description': 'Kitchen, left'}]}");
    assertThat(pivm("validate")).contains("No part can contain a comma");
  }

  @Test
  void oneRunReplacesAGuestOfAPairThatIsKeptApart() throws IOException {
    guests(
        web(300, "pve-1", "running")
            + ","
            + web(301, "pve-2", "running")
            + ","
            + web(302, "pve-2", "running").replace("'apart'", ""));
    declare("ha-rules", "{'id': 'apart', 'type': 'resource-affinity', 'affinity': 'negative'}");
    applied(here().confirmed("apply", "--yes"));
    pivm("ha-rule", "add", "both", "type=node-affinity", "nodes=pve-1,pve-2");
    pivm("guest", "set", "301", "ha=null");
    pivm("guest", "set", "302", "ha.rules=apart,both");
    applied(here().confirmed("apply", "--yes"));
    assertThat(members("apart")).isEqualTo("ct:300,ct:302");
    assertThat(members("both")).isEqualTo("ct:302");
  }

  @Test
  void aMappingThatDoesNotExistNeedsApproval() throws IOException {
    declare("usb-mappings", STICK);
    guests(vm(102, "'options': {'usb0': 'mapping=Stick'}"));
    assertThat(pivm("plan")).contains("can no longer start", "usb/Stick doesn't exist");
    guests(vm(102, "'options': {'usb0': 'mapping=stick'}"));
    assertThat(pivm("plan")).doesNotContain("can no longer start");
  }

  @Test
  void aGuestsJobGetsARateAsAdvised() throws IOException {
    guests(vm(102, "'replicate': 'pve-1'"));
    assertThat(pivm("replication-job", "set", "102-0", "rate=50"))
        .contains("pivm guest set 102 replicate= replicate_schedule=");
    pivm("guest", "set", "102", "replicate=", "replicate_schedule=");
    pivm("replication-job", "set", "102-0", "rate=50");
    assertThat(pivm("apply", "--yes")).contains("rate", "Verified");
    assertThat(targets(102)).containsExactly("pve-1");
  }

  @Test
  void anUndoneReplicationLeavesNoBanInItsEntry() throws IOException {
    guests(vm(104, "'restart': 'never'"));
    String before = Files.readString(folder.resolve(ResourceKinds.GUESTS.path()));
    applied(here().confirmed("guest", "set", "104", "replicate=pve-1", "--apply", "--yes"));
    applied(here().confirmed("undo", "--yes"));
    assertThat(targets(104)).isEmpty();
    assertThat(folder.resolve(ResourceKinds.GUESTS.path())).hasContent(before);
  }
}
