package pivm.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.ManagerCaller;
import pivm.engine.manager.request.Request;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Question;
import pivm.engine.workers.network.NetworkConfirmation;
import pivm.engine.workspace.SafeFile;
import pivm.engine.workspace.Workspace;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.Simulation;
import pivm.simulator.config.Kind;
import pivm.simulator.fault.Fault;
import pivm.simulator.fault.Faults;
import pivm.simulator.state.Cluster;

/** A simulated cluster with a folder of manifests for storages, pools and backup jobs. */
abstract class CollectionsFixture {
  static final String NAS =
      "{'id': 'nas', 'type': 'nfs', 'server': '10.0.0.5', 'export': '/b', 'content': 'backup'}";
  static final String NEW_GUEST =
      "'type': 'lxc', 'vmid': 300, 'hostname': 'web', 'template': 'local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst'";

  @TempDir Path folder;
  Simulation simulation;

  @BeforeEach
  void start() throws IOException {
    simulation =
        Simulation.start(Simulation.Options.standard().withNodes(2).withGuests(0).withSpeed(500));
    for (int vmid : List.of(101, 102)) {
      simulation
          .cluster()
          .addGuest(
              Kind.LXC,
              vmid,
              "pve-1",
              "hostname: db-%d\nmemory: 512\nrootfs: local-lvm:vm-%d-disk-0,size=4G\n"
                  .formatted(vmid, vmid),
              false);
    }
    guests("");
  }

  @AfterEach
  void stop() {
    simulation.close();
  }

  void guests(String entries) throws IOException {
    SafeFile.write(
        folder.resolve(ResourceKinds.GUESTS.path()), "[" + entries.replace('\'', '"') + "]");
  }

  static String existing(int vmid, String fields) {
    return "{'type': 'lxc', 'vmid': " + vmid + ", 'template': 'EXISTING', " + fields + "}";
  }

  void declare(String word, String entries) throws IOException {
    declare(word, "", entries);
  }

  void declare(String word, String top, String entries) throws IOException {
    ClusterCollection row = ClusterCollections.get(word);
    SafeFile.write(
        folder.resolve(row.manifest()),
        ("{"
                + top
                + "'"
                + row.list()
                + "': "
                + (row.isOnly() ? entries : "[" + entries + "]")
                + "}")
            .replace('\'', '"'));
  }

  InProcess here() {
    return InProcess.in(folder)
        .with(
            InProcess.over(
                simulation,
                "PIVM_SETUP_STATE_DIR",
                folder.resolve("state").toString(),
                "NAS",
                "hunter2"));
  }

  String pivm(String... words) {
    InProcess.Result result = here().run(words);
    return (result.out() + result.err()).replaceAll("\\s+", " ");
  }

  void applied(InProcess.Result result) {
    assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.DONE);
    InProcess.Result plan = here().run("plan", "--detailed-exitcode");
    assertThat(plan.exit()).as(plan.toString()).isEqualTo(ExitCode.DONE);
  }

  void job(String id, String... fields) {
    simulation
        .cluster()
        .change(cluster ->
            cluster.backupJobs().put(id, new TreeMap<>(SimulatedCluster.options(fields))));
  }

  Map<String, String> job(String id) {
    return simulation
        .cluster()
        .with(cluster -> Map.copyOf(cluster.backupJobs().getOrDefault(id, Map.of())));
  }

  Set<String> pools() {
    return simulation.cluster().with(cluster -> Set.copyOf(cluster.pools().keySet()));
  }

  boolean hasStorage(String id) {
    return simulation.cluster().with(cluster -> cluster.storages().find(id) != null);
  }

  /** Lets somebody change the cluster after the plan was made, when the run takes its lock. */
  void meanwhile(Consumer<Cluster> change) {
    Faults.in(simulation.cluster())
        .atWrite(1, new Fault.ConcurrentChange("by somebody else", change));
  }

  ClusterManager manager(Actor actor) {
    var site = new Workspace(folder, folder, folder, here().environment(), Map.of(), _ -> {});
    return ClusterManager.open(site, new ManagerCaller(actor, "test", NetworkConfirmation.NOBODY));
  }

  List<String> asked(Actor actor) throws InterruptedException {
    try (ClusterManager manager = manager(actor)) {
      return manager
          .plan(Request.Reconcile.usual())
          .planned()
          .reviewed()
          .openConfirmations()
          .stream()
          .map(Question::subject)
          .toList();
    }
  }

  /**
   * Gives each node the bridge vmbr1 on eth1, and one of them the address 10.20.0.2 on another
   * interface.
   */
  void addressOnVlan(String node, boolean aware, String name, String line) {
    String bridge =
        "\nauto vmbr1\niface vmbr1 inet manual\n\tbridge-ports eth1\n"
            + (aware ? "\tbridge-vlan-aware yes\n" : "");
    String own =
        "\nauto %1$s\niface %1$s inet static\n\taddress 10.20.0.2/24\n\t%2$s\n"
            .formatted(name, line);
    simulation
        .cluster()
        .change(cluster ->
            cluster
                .nodes()
                .forEach(one -> {
                  one.network().cards().add("eth1");
                  one.network()
                      .file(one.network().file() + bridge + (one.name().equals(node) ? own : ""));
                }));
  }
}
