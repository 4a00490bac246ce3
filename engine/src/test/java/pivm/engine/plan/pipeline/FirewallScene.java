package pivm.engine.plan.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.kinds.firewall.order.FirewallSteps;
import pivm.engine.model.firewall.Addresses;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallFile;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.firewall.Services;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.reach.ClusterNetwork;
import pivm.engine.model.reach.Endpoint;
import pivm.engine.model.reach.Reach;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.Observer;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.run.RunResumer;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.work.OperationWorkers;
import pivm.engine.run.workers.firewall.FirewallWorker;
import pivm.engine.run.workers.firewall.Probe;
import pivm.engine.testing.FirewallPlans;
import pivm.engine.testing.SimulatedNodes;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.command.NodeShell;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.config.Kind;

/** Two nodes and two guests, whose firewalls are written as files with semicolons between lines. */
abstract class FirewallScene {
  static final FirewallScope CLUSTER = FirewallScope.CLUSTER;
  static final FirewallScope NODE = FirewallScope.node("pve-01");
  static final FirewallScope WEB = FirewallScope.guest(101);
  static final FirewallScope DB = FirewallScope.guest(102);
  static final List<FirewallScope> OWNERS = List.of(CLUSTER, NODE, WEB, DB);
  static final String ON = "[OPTIONS];enable: 1;";

  @TempDir Path state;
  final SimulatedCluster cluster = Manager.cluster().build();
  final SimulatedProxmox proxmox = new SimulatedProxmox(cluster, Manager.TOKEN);
  final List<Probe> probes = new ArrayList<>();
  boolean root;
  Inventory inventory;

  @BeforeEach
  void twoGuests() {
    addGuest(101);
    addGuest(102);
    observe();
  }

  void addGuest(int vmid) {
    cluster.addGuest(
        Kind.LXC,
        vmid,
        "pve-01",
        "hostname: g%d\nnet0: name=eth0,bridge=vmbr0,firewall=1,ip=10.9.%d.%d/16\n"
            .formatted(vmid, vmid / 200, vmid % 200),
        false);
  }

  final void observe() {
    inventory =
        FirewallPlans.read(
            proxmox,
            Observer.over(proxmox).observe(ObservationRequest.of(new TreeSet<>())),
            OWNERS);
  }

  static Map<FirewallScope, FirewallConfig> configs(Map<FirewallScope, String> files) {
    var configs = new HashMap<FirewallScope, FirewallConfig>();
    OWNERS.forEach(owner -> configs.put(owner, FirewallConfig.EMPTY));
    files.forEach((owner, text) -> configs.put(owner, FirewallPlans.config(text)));
    return configs;
  }

  void store(Map<FirewallScope, FirewallConfig> configs) {
    cluster.change(all ->
        configs.forEach((owner, config) ->
            all.firewall()
                .write(owner.file(), String.join("\n", FirewallFile.lines(config)) + "\n")));
  }

  FirewallConfig stored(FirewallScope owner) {
    return FirewallPlans.config(
        cluster.with(all -> all.firewall().read(owner.file())).replace('\n', ';'));
  }

  Map<FirewallScope, FirewallConfig> stored() {
    return OWNERS.stream().collect(Collectors.toMap(owner -> owner, this::stored));
  }

  private FirewallState with(Map<FirewallScope, FirewallConfig> configs) {
    return Objects.requireNonNull(inventory.firewall()).with(configs, Map.of());
  }

  FirewallSteps steps(
      Map<FirewallScope, FirewallConfig> from, Map<FirewallScope, FirewallConfig> to) {
    return FirewallPlans.steps(inventory.withFirewall(with(from)), to, root);
  }

  static boolean isSafe(FirewallSteps steps) {
    return !steps.notes().toString().contains("no safe order");
  }

  /** Follows single packets, which the order's own check doesn't do. */
  Set<String> open(Map<FirewallScope, FirewallConfig> configs) {
    var network = new ClusterNetwork(inventory, with(configs));
    List<Endpoint> ends =
        Stream.concat(
                network.hosts().stream().limit(3).map(host -> host.endpoints().getFirst()),
                Stream.of("10.9.0.5", "10.9.7.1", "192.0.2.1")
                    .map(one -> Endpoint.outside(one, Addresses.parse(one))))
            .toList();
    Set<String> open = new HashSet<>();
    for (String port : List.of("80", "81", "82", "83")) {
      NumberSet service = Services.of("tcp", port);
      ends.forEach(from ->
          ends.stream()
              .filter(to ->
                  !to.equals(from)
                      && network.trace(from, to, service, Services.USUAL_SOURCE_PORTS).reach()
                          == Reach.OPEN)
              .forEach(to -> open.add(from.host() + " > " + to.host() + ":" + port)));
    }
    return open;
  }

  /** Returns an assertion that each connection has its old or its new verdict. */
  Consumer<Map<FirewallScope, FirewallConfig>> between(
      Map<FirewallScope, FirewallConfig> from, Map<FirewallScope, FirewallConfig> to) {
    Set<String> either = open(from);
    Set<String> wanted = open(to);
    Set<String> both = either.stream().filter(wanted::contains).collect(Collectors.toSet());
    either.addAll(wanted);
    return configs -> {
      Set<String> now = open(configs);
      assertThat(
              Stream.concat(
                  both.stream().filter(one -> !now.contains(one)),
                  now.stream().filter(one -> !either.contains(one))))
          .as(() -> "from " + from + "\nto " + to + "\nat " + configs)
          .isEmpty();
    };
  }

  /**
   * @param way handles each of the firewall's calls
   */
  private PipelineContext context(Function<ApiCall, Proxmox.Response> way) {
    var through =
        new Proxmox() {
          @Override
          public Response answer(ApiCall call) {
            return call.path().contains("/firewall") ? way.apply(call) : proxmox.answer(call);
          }

          @Override
          public void close() {}
        };
    NodeShell shell = root ? new SimulatedNodes(cluster) : NodeShell.none();
    return new Manager(cluster, state, _ -> through)
        .context
        .withShell(shell)
        .withWorkers(
            new OperationWorkers(
                Map.of(FirewallOperation.KIND, new FirewallWorker(shell, (_, _) -> probes))));
  }

  RunResult run(FirewallSteps steps, Function<ApiCall, Proxmox.Response> way)
      throws InterruptedException {
    var pipeline = new Pipeline(context(proxmox::answer));
    PlanningResult planned =
        pipeline.planDirectly(
            Manager.read("[]"),
            new TreeSet<>(List.of(101, 102)),
            (_, _) -> FirewallPlans.plan(steps),
            Pipeline.ReviewInput.forGuests(new TreeSet<>(List.of(101, 102))));
    assertThat(planned.reviewed().blocked()).as("%s", planned.reviewed().verdicts()).isFalse();
    return Manager.run(pipeline, context(way), planned);
  }

  RunResult apply(Map<FirewallScope, FirewallConfig> to, Function<ApiCall, Proxmox.Response> way)
      throws InterruptedException {
    return run(steps(stored(), to), way);
  }

  private static final class Killed extends RuntimeException {}

  /** Returns false if the run ended before that many writes. */
  boolean killedAfter(int writes, Map<FirewallScope, FirewallConfig> to)
      throws InterruptedException {
    var left = new AtomicInteger(writes);
    try {
      apply(
          to,
          call -> {
            if (left.get() > 0) {
              Proxmox.Response answer = proxmox.answer(call);
              if (call.isRead() || left.decrementAndGet() > 0) {
                return answer;
              }
            }
            throw new Killed();
          });
      return left.get() == 0;
    } catch (Killed killed) {
      return true;
    }
  }

  void resume() throws InterruptedException {
    try (PlanApplier applier = PlanApplier.begin(context(proxmox::answer), "test")) {
      assertThat(applier.settle(new StopSignal())).allMatch(RunResumer.Report::settled);
    }
  }
}
