package pivm.cli.objects;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.fixture.CollectionsFixture;
import pivm.cli.fixture.RestoreScene;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionReader;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.collection.RequestedObjects;
import pivm.engine.kinds.datacenter.node.NodeRows;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.orders.ClusterManager;
import pivm.engine.rails.Actor;
import pivm.engine.request.Request;
import pivm.simulator.fault.Fault;
import pivm.simulator.fault.Faults;
import pivm.simulator.shape.Shape;

/** The nodes' options, name servers, hosts files and package sources. */
class NodeSettingsTest extends CollectionsFixture {
  private static final List<String> NODES = List.of("pve-1", "pve-2");

  private List<String> searchDomains() {
    return NODES.stream()
        .map(node ->
            simulation.cluster().with(all -> all.node(node).dns().getOrDefault("search", "")))
        .toList();
  }

  private String hosts(String node) {
    return simulation.cluster().with(all -> all.node(node).network().hosts());
  }

  private void addToHosts(String node, String lines) {
    String text = hosts(node) + lines;
    simulation.cluster().change(all -> all.node(node).network().hosts(text));
  }

  private String manifest() throws IOException {
    return Files.readString(folder.resolve(NodeRows.FAMILY.manifest()));
  }

  private DesiredObjects declared(ClusterCollection row) throws IOException {
    return CollectionReader.read(row, "", manifest()).value();
  }

  @Test
  void anEntryForEveryNodeIsAppliedAndUndoneInPlace() throws IOException {
    List<String> before = searchDomains();
    declare("node-dns", "{'id': '*', 'search': 'all.example'}");
    applied(here().run("apply", "--yes"));
    assertThat(searchDomains()).containsOnly("all.example");

    applied(here().confirmed("undo", "--yes"));
    assertThat(searchDomains()).isEqualTo(before);
    assertThat(manifest()).doesNotContain("pve-", "all.example");

    declare(
        "node-dns",
        "{'id': '*', 'search': 'all.example'}, {'id': 'pve-2', 'search': 'own.example'}");
    applied(here().run("apply", "--yes"));
    assertThat(searchDomains()).containsExactly("all.example", "own.example");
    applied(here().confirmed("undo", "--yes"));
    assertThat(manifest()).doesNotContain("pve-1", "all.example");
    assertThat(pivm("node-dns", "set", "*", "search=new.example"))
        .contains("the entry pve-2", "overrides this");
    assertThat(searchDomains()).isEqualTo(before);
  }

  @Test
  void onASingleNodeAnEditForEveryNodeReachesItsImportedEntry(@TempDir Path lab)
      throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, lab, "Sys.Modify")) {
      scene.run("import package-sources");

      assertThat(scene.run("package-source set */enterprise enabled=false"))
          .doesNotContain("overrides");
      assertThat(scene.run("plan package-sources"))
          .contains("/enterprise", "1 package source to change");
    }
  }

  @Test
  void aCommitToTheEntryForEveryNodeOnlyChangesItsFields() throws Exception {
    String own = ", {'id': 'pve-2', 'dns1': '10.9.0.2'}";
    declare("node-dns", "{'id': '*', 'search': 'drifted.example', 'dns1': '10.9.0.1'}" + own);

    assertThat(committed("{'id': '*', 'search': 'drifted.example', 'dns1': '10.9.0.3'}" + own))
        .containsExactly("pve-1 [dns1]");
    assertThat(committed("{'id': '*', 'search': 'new.example', 'dns1': '10.9.0.3'}" + own))
        .containsExactly("pve-1 [search]", "pve-2 [search]");
    assertThat(committed("{'id': '*', 'search': 'new.example', 'dns1': '10.9.0.3'}"))
        .containsExactly("pve-2 [dns1]");
  }

  /** Returns what a commit of these entries would write. */
  private List<String> committed(String entries) throws Exception {
    DesiredObjects before = declared(NodeRows.DNS);
    declare("node-dns", entries);
    RequestedFields fields = RequestedObjects.between(NodeRows.DNS, before, declared(NodeRows.DNS));
    try (ClusterManager manager = manager(new Actor.Human("test"))) {
      return manager.plan(Request.Reconcile.usual().only(fields)).planned().plan().steps().stream()
          .map(step -> (ObjectOperation) step.operation())
          .map(write -> write.id() + " " + write.values().keySet())
          .toList();
    }
  }

  @Test
  void anImportWritesOneEntryWhereAllNodesAgree() throws IOException {
    addToHosts("pve-1", "10.9.0.5 nas\n10.9.0.6 only\n");
    addToHosts("pve-2", "10.9.0.5\tnas\n");
    applied(here().run("import", "nodes"));
    assertThat(declared(NodeRows.DNS).objects()).containsOnlyKeys("*");
    assertThat(declared(NodeRows.HOSTS).objects()).containsOnlyKeys("*/10.9.0.5", "pve-1/10.9.0.6");
    assertThat(declared(NodeRows.PACKAGE_SOURCES).objects())
        .containsOnlyKeys("*/enterprise", "*/ceph-squid-enterprise");

    simulation.cluster().change(all -> all.node("pve-2").dns().put("search", "own.example"));
    simulation
        .cluster()
        .change(all ->
            all.node("pve-2")
                .packageSources()
                .enable("/etc/apt/sources.list.d/ceph.sources", 0, false, null));
    applied(here().run("import", "nodes"));
    assertThat(declared(NodeRows.DNS).objects()).containsOnlyKeys("*", "pve-2");
  }

  @Test
  void aHostsFileKeepsItsCommentsAndOtherLines() throws IOException {
    String installed = hosts("pve-1");
    addToHosts("pve-1", "\n# Büro\n  10.9.0.1\tprinter # KÃ¼che\n10.9.0.2 old\n");
    declare(
        "hosts-entries",
        "{'id': '*/10.9.0.5', 'names': 'nas.example nas'}, {'id': '*/fd00::5', 'names': ['six']}, {'id': '*/10.9.0.2', 'state': 'absent'}");

    applied(here().confirmed("apply", "--yes"));
    String kept = installed + "\n# Büro\n# Küche\n10.9.0.1\tprinter\n";
    assertThat(hosts("pve-1")).isEqualTo(kept + "10.9.0.5 nas.example nas\nfd00::5 six\n");

    applied(here().confirmed("undo", "--yes"));
    assertThat(hosts("pve-1")).contains("10.9.0.2 old");
    assertThat(hosts("pve-2")).doesNotContain("old");
  }

  @Test
  void theNamesThatANodeNeedsAreProtected() throws IOException {
    String address = simulation.cluster().with(all -> all.node("pve-1").address());
    declare(
        "hosts-entries",
        "{'id': 'pve-1/"
            + address
            + "', 'names': 'other'}, {'id': 'pve-1/127.0.0.1', 'state': 'absent'}, {'id': 'pve-2/127.0.1.1', 'names': 'PVE-2'}");
    assertThat(pivm("plan"))
        .contains(
            "pve-1 would no longer resolve",
            "need the name localhost",
            "pve-2 doesn't have the address 127.0.1.1");
  }

  @Test
  void whatTheNetworkManifestDeclaresIsLeftToIt() throws IOException {
    addToHosts("pve-1", "10.9.0.5 nas\n");
    SafeFile.write(
        folder.resolve(ResourceKinds.NETWORK.path()),
        ("{'nodes': {'pve-1': {'dns': {'search': '"
                + searchDomains().getFirst()
                + "'}, 'hosts': [{'address': '10.9.0.5', 'names': ['nas']}]}}}")
            .replace('\'', '"'));
    declare("hosts-entries", "'others': 'remove', ", "");
    applied(here().run("import", "nodes"));
    assertThat(declared(NodeRows.DNS).objects()).containsOnlyKeys("pve-2");
    assertThat(declared(NodeRows.HOSTS).objects()).isEmpty();

    declare("node-dns", "{'id': '*', 'search': 'all.example'}");
    for (String command : List.of("validate", "plan", "plan network")) {
      assertThat(pivm(command.split(" ", -1)))
          .as(command)
          .contains("nodes.json:1", "also declared in " + ResourceKinds.NETWORK.path());
    }
  }

  @Test
  void sourcesAreSwitchedWithoutDuplicatesAndTheLastOneNeedsApproval() throws IOException {
    String both =
        "{'id': '*/enterprise', 'enabled': %s}, {'id': '*/no-subscription', 'enabled': %s}";
    for (boolean paid : List.of(false, true, false)) {
      declare(
          "package-sources",
          both.formatted(paid, !paid) + ", {'id': '*/ceph-squid-enterprise', 'enabled': false}");
      applied(here().run("apply", "--yes"));
    }
    String files =
        simulation.cluster().with(all -> all.node("pve-1").packageSources().all().toString());
    assertThat(files).containsOnlyOnce("pve-no-subscription");

    declare(
        "package-sources",
        both.formatted(false, false)
            + ", {'id': 'pve-1/debian.sources:1', 'enabled': false}, {'id': 'pve-2/ceph-reef-test', 'enabled': true}");
    assertThat(pivm("plan"))
        .contains(
            "pve-2 without updates of Proxmox VE",
            "updates from http://security.debian.org",
            "pve-2 has no such source");
  }

  @Test
  void aNodeThatIsOfflineIsNeitherInSyncNorCoveredByAnImport() throws IOException {
    simulation.cluster().change(all -> all.node("pve-2").online(false));
    assertThat(pivm("import", "node-dns")).contains("offline");
    assertThat(declared(NodeRows.DNS).objects()).containsOnlyKeys("pve-1");

    declare("node-dns", "{'id': '*', 'search': '" + searchDomains().getFirst() + "'}");
    assertThat(pivm("plan")).contains("pve-2", "offline").doesNotContain("in sync");
  }

  @Test
  void aLineWithoutAnAddressDoesNotBreakTheImport() throws IOException {
    addToHosts("pve-1", "10.9.0.256 typo\n10.9.0.5 nas\n");
    applied(here().run("import", "hosts-entries"));
    assertThat(declared(NodeRows.HOSTS).objects()).containsOnlyKeys("pve-1/10.9.0.5");
    declare("hosts-entries", "{'id': 'pve-1/10.9.0.6', 'names': 'new'}");
    assertThat(pivm("plan")).contains("while it has the line '10.9.0.256 typo'");
  }

  @Test
  void takingAwayAnotherNodesNameNeedsApproval() throws IOException {
    addToHosts("pve-1", "10.9.0.2 pve-2\n");
    declare("hosts-entries", "{'id': 'pve-1/10.9.0.2', 'names': 'other'}");
    assertThat(pivm("plan")).contains("needs approval", "by which pve-1 finds pve-2");
  }

  @Test
  void notesAreComparedWithoutTheSpacesThatProxmoxDrops() throws IOException {
    declare("node-options", "{'id': 'pve-1', 'description': 'a\\nb'}");
    applied(here().run("apply", "--yes"));
    declare("node-options", "{'id': 'pve-1', 'description': 'a  \\nb'}");
    assertThat(here().run("plan", "--detailed-exitcode").exit()).isEqualTo(ExitCode.DONE);
  }

  @Test
  void rootOnANodeKeepsTheTextOfAnotherNode() throws IOException {
    addToHosts("pve-2", "# Büro\n");
    declare("hosts-entries", "{'id': 'pve-2/10.9.0.5', 'names': 'nas'}");
    applied(here().with(InProcess.onNode(simulation, folder)).run("apply", "--yes"));
    assertThat(hosts("pve-2")).endsWith("# Büro\n10.9.0.5 nas\n");
  }

  @Test
  void aCommitStaysOpenOnlyForWhatAnOfflineNodeLacks() throws Exception {
    addToHosts("pve-1", "10.9.0.5 done\n");
    simulation.cluster().change(all -> all.node("pve-2").online(false));
    declare(
        "hosts-entries",
        "{'id': 'pve-1/10.9.0.5', 'names': 'done'}, {'id': 'pve-2/10.9.0.6', 'names': 'own'}, {'id': '*/10.9.0.7', 'names': 'all'}");
    ClusterCollection row = NodeRows.HOSTS;
    RequestedFields fields = RequestedObjects.between(row, DesiredObjects.NONE, declared(row));
    try (ClusterManager manager = manager(new Actor.Human("test"))) {
      Plan plan = manager.plan(Request.Reconcile.usual().only(fields)).planned().plan();
      assertThat(new RequestedObjects(row, fields).open(plan).objects(row.kind()))
          .containsOnlyKeys("pve-2/10.9.0.6", "*/10.9.0.7", "pve-1/10.9.0.7");
    }
    RequestedFields rest =
        RequestedFields.of(row.kind(), Map.of("pve-1/10.9.0.7", FieldSelection.ALL));
    assertThat(
            rest.withCommitsOf(fields.from(List.of(new RequestedFields.CommitPart("abc", fields))))
                .commits())
        .hasSize(1);
  }

  @Test
  void aLostAnswerNeitherRepeatsNorAbandonsAChange() throws IOException {
    Faults faults = Faults.in(simulation.cluster());
    for (String path : List.of("/repositories", "/hosts", "/time")) {
      faults.once(
          request -> request.isWrite() && request.path().endsWith(path), new Fault.LoseAnswer());
    }
    declare(
        "package-sources",
        "'hosts': [{'id': 'pve-1/10.9.0.5', 'names': 'nas'}], 'options': [{'id': 'pve-1', 'timezone': 'Asia/Tokyo', 'description': 'a'}], ",
        "{'id': 'pve-1/no-subscription', 'enabled': true}");
    assertThat(pivm("apply", "--yes")).contains("unclear");
    applied(here().run("apply", "--yes"));
    assertThat(faults.history()).hasSize(3);
    String files =
        simulation.cluster().with(all -> all.node("pve-1").packageSources().all().toString());
    assertThat(files).containsOnlyOnce("pve-no-subscription");
  }

  private void addSource(String file, String component) {
    simulation
        .cluster()
        .change(all ->
            all.node("pve-1")
                .packageSources()
                .write(file, "http://download.proxmox.com/debian/pve", "trixie", component));
  }

  @Test
  void oneEntryOfADuplicateSourceIsDisabled() throws IOException {
    addSource("a.sources", "pve-no-subscription");
    addSource("b.sources", "pve-no-subscription");
    declare(
        "package-sources",
        "{'id': 'pve-1/no-subscription', 'enabled': false}, {'id': 'pve-1/pve-enterprise.sources:0', 'enabled': false}");
    assertThat(pivm("plan")).contains("a.sources:0, b.sources:0", "declare it as pve-1/enterprise");
    declare(
        "package-sources",
        "{'id': 'pve-1/no-subscription', 'enabled': true}, {'id': 'pve-1/a.sources:0', 'enabled': false}");
    applied(here().confirmed("apply", "--yes"));
  }

  @Test
  void aSourceWithAnOldSpellingIsLeftAlone() throws IOException {
    addSource("old.sources", "pvetest");
    declare(
        "package-sources",
        "{'id': 'pve-1/test', 'enabled': true}, {'id': 'pve-1/old.sources:0', 'enabled': true}");
    applied(here().confirmed("apply", "--yes"));
    applied(here().confirmed("undo", "--yes"));
  }

  @Test
  void aMirrorKeepsANodeSuppliedWithUpdates() throws IOException {
    simulation
        .cluster()
        .change(all ->
            all.node("pve-1")
                .packageSources()
                .write(
                    "own.sources",
                    "http://mirror.example.org/pve",
                    "trixie",
                    "pve-no-subscription"));
    declare("package-sources", "{'id': 'pve-1/enterprise', 'enabled': false}");
    applied(here().run("apply", "--yes"));
  }

  @Test
  void aSourceForAnotherReleaseIsNamedUntilItIsDisabled() throws IOException {
    simulation
        .cluster()
        .change(all ->
            all.node("pve-1")
                .packageSources()
                .write("old.sources", "http://mirror.example.org/debian", "bookworm", "main"));
    String free = "{'id': 'pve-1/no-subscription', 'enabled': true}";
    declare("package-sources", free);
    assertThat(pivm("plan"))
        .contains("pve-1/old.sources:0", "old suite 'bookworm'", "can only disable");
    assertThat(pivm("package-source", "list")).contains("bookworm");
    declare("package-sources", free + ", {'id': 'pve-1/old.sources:0', 'enabled': false}");
    assertThat(pivm("plan")).doesNotContain("old suite");
  }

  @Test
  void plansNameTheSideEffectsOnANodesFiles() throws IOException {
    declare("node-dns", "{'id': 'pve-1', 'dns1': '10.9.0.1'}");
    assertThat(pivm("plan")).contains("Proxmox drops the others");
    addToHosts("pve-1", "10.9.0.5 nas\nfd00::5 nas\n");
    String second = "{'id': 'pve-1/10.9.0.6', 'names': ['nas']}";
    declare("hosts-entries", second);
    assertThat(pivm("plan")).contains("nas also stands for 10.9.0.5").doesNotContain("fd00");
    declare("hosts-entries", second + ", {'id': 'pve-1/10.9.0.5', 'state': 'absent'}");
    assertThat(pivm("plan")).doesNotContain("also stands");
    applied(here().confirmed("apply", "--yes"));
    assertThat(pivm("plan")).contains("1 hosts entry is in sync", "1 hosts entry is absent");
    assertThat(pivm("undo", "--dry-run")).contains("at the end of /etc/hosts");
  }

  @Test
  void aTimeZonesFormerNameStandsForItsPresentOne() {
    assertThat(pivm("node-options", "add", "pve-1")).contains("did you mean node-options set");
    pivm("node-options", "set", "pve-1", "timezone=Europe/Kiev", "description=null");
    assertThat(pivm("plan")).contains("Europe/Kyiv").doesNotContain("null");
    applied(here().run("apply", "--yes"));
  }

  @Test
  void aRemovalThatCantBeUndoneSaysSo() throws IOException {
    addToHosts("pve-1", "10.9.0.2 nova_api\n");
    declare("hosts-entries", "{'id': 'pve-1/10.9.0.2', 'state': 'absent'}");
    assertThat(pivm("plan")).contains("undo can't restore its names");
    applied(here().confirmed("apply", "--yes"));
    assertThat(pivm("undo", "--yes"))
        .contains("can't be restored", "nova_api")
        .doesNotContain("its line returns");
  }
}
