package pivm.engine.plan.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.kinds.network.NetworkOptions;
import pivm.engine.kinds.network.RollbackScript;
import pivm.engine.model.manifest.DesiredNetwork;
import pivm.engine.model.manifest.read.NetworkReader;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.procedures.node.HostReader;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.progress.StepResult;
import pivm.engine.run.work.OperationWorkers;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.engine.run.workers.network.NetworkKind;
import pivm.engine.run.workers.network.NetworkWorker;
import pivm.engine.run.workers.network.NodeNetworks;
import pivm.engine.run.workers.network.NodeRollback;
import pivm.engine.run.workers.network.StagedStore;
import pivm.engine.store.FileStore;
import pivm.engine.testing.SimulatedNodes;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeShell;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.state.NetworkRollbackTimer;
import pivm.simulator.state.Node;

/** Changes the network of a node with PIVM through different connections. */
abstract class NetworkScene {
  static final String NODE = "pve-02";
  static final String BRIDGE =
      """
      {"iface": "vmbr5", "type": "bridge", "cidr": "10.5.0.1/24", "comments": "lab"}
      """;

  /** The second network card exists but has no link. */
  static final String DEAD_CARD =
      """
      {"iface": "vmbr0", "type": "bridge", "bridge_ports": "eth1"}
      """;

  @TempDir Path state;
  final SimulatedCluster cluster = Manager.cluster().build();
  final SimulatedNodes shells = new SimulatedNodes(cluster);
  NetworkConfirmation attendant = NetworkConfirmation.NOBODY;
  String before = "";

  @BeforeEach
  void aSecondCard() {
    cluster.change(c -> c.node(NODE).network().cards().add("eth1"));
    before = file();
  }

  String file() {
    String[] file = {""};
    cluster.change(c -> file[0] = c.node(NODE).network().file());
    return file[0];
  }

  NetworkRollbackTimer back() {
    var back = new AtomicReference<NetworkRollbackTimer>();
    change(node -> back.set(node.network().back()));
    return back.get();
  }

  boolean reachable() {
    boolean[] there = {false};
    cluster.change(c -> there[0] = c.node(NODE).unreachable() == null);
    return there[0];
  }

  /** The pending changes; may be empty. */
  String pending() {
    var pending = new StringBuilder();
    cluster.change(c -> {
      String text = c.node(NODE).network().pending();
      pending.append(text == null ? "" : text);
    });
    return pending.toString();
  }

  void change(Consumer<Node> change) {
    cluster.change(c -> change.accept(c.node(NODE)));
  }

  /** A user with PIVM, connected in any way. */
  final class Person {
    final NetworkWorker worker;
    final NetworkKind kind;
    final PipelineContext context;
    final Pipeline pipeline;

    Person(String interfaces, NetworkOptions options, Proxmox proxmox, NodeShell shell) {
      ReadManifest<DesiredNetwork> read =
          NetworkReader.read("network.json", "{\"nodes\": {\"" + NODE + "\": " + interfaces + "}}");
      assertThat(read.hasErrors()).as(read.findings().toString()).isFalse();
      var networks = new NodeNetworks(proxmox, shell, false);
      var store = new StagedStore(new FileStore(state));
      worker =
          new NetworkWorker(
              networks,
              store,
              new NodeRollback(shell, RollbackScript.NETWORK),
              node -> problem(proxmox, node),
              attendant);
      var hosts = new HostReader(proxmox, shell);
      kind =
          new NetworkKind(
              read.value(),
              options,
              networks,
              store,
              new TreeSet<>(),
              (node, seen) -> hosts.read(node, seen, cluster.now()));
      context =
          new Manager(cluster, state, _ -> proxmox)
              .context
              .withWorkers(new OperationWorkers(Map.of(NetworkOperation.KIND, worker)))
              .withShell(shell);
      pipeline = new Pipeline(context);
    }

    PlanningResult plan() throws InterruptedException {
      var scope = new Pipeline.Scope(false, new TreeSet<>(), List.of(kind));
      return pipeline.plan(Manager.read("[]"), scope, Pipeline.ReviewInput.none());
    }

    /** Restores the network from before the last confirmed change. */
    RunResult goBack(boolean keep) throws InterruptedException {
      var options = new NetworkOptions(90, keep);
      PlanningResult planned =
          pipeline.planDirectly(
              Manager.read("[]"),
              new TreeSet<>(),
              (inventory, _) -> {
                try {
                  return worker.returning().plan(NODE, kind, inventory, options);
                } catch (NodeRollback.CommandFailedException | InterruptedException refused) {
                  throw new IllegalStateException(refused);
                }
              },
              Pipeline.ReviewInput.none());
      assertThat(planned.plan().obstacles()).isEmpty();
      assertThat(planned.reviewed().openConfirmations()).as("a person is asked").hasSize(1);
      assertThat(pending()).as("planning leaves nothing behind").isEmpty();
      return Manager.run(pipeline, context, planned);
    }

    RunResult apply() throws InterruptedException {
      PlanningResult planned = plan();
      assertThat(planned.plan().obstacles()).isEmpty();
      return Manager.run(pipeline, context, planned);
    }
  }

  static @Nullable String problem(Proxmox proxmox, String node) {
    try {
      proxmox.call(ApiCall.get("/nodes/" + node + "/network"));
      return null;
    } catch (ProxmoxException away) {
      return String.valueOf(away.getMessage());
    }
  }

  Person person(String interfaces, NetworkOptions options) {
    return new Person("[" + interfaces + "]", options, new Manager(cluster, state).proxmox, shells);
  }

  Person keeping(String interfaces) {
    return person(interfaces, new NetworkOptions(90, true));
  }

  static StepResult last(RunResult result) {
    return result.steps().getLast();
  }
}
