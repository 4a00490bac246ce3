package pivm.engine.model.outage;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.Observer;
import pivm.engine.observe.OutageReader;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.Proxmox;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.api.guest.PowerLoss;
import pivm.simulator.config.Kind;
import pivm.simulator.json.Doc;
import pivm.simulator.state.HaResource;

/** A simulated cluster of the nodes n1, n2, … with 64 GiB each, whose nodes can lose power. */
final class OutageLab {
  final SimulatedCluster cluster;
  final Proxmox proxmox;

  OutageLab(int nodes) {
    cluster =
        SimulatedCluster.builder()
            .nodes(IntStream.rangeClosed(1, nodes).mapToObj(n -> "n" + n).toArray(String[]::new))
            .storage("tank", "zfspool", Map.of("pool", "tank", "content", "images"), 1L << 42)
            .build();
    proxmox = new SimulatedProxmox(cluster, null);
  }

  /**
   * Adds a VM.
   *
   * @param ha its HA state; empty for none
   */
  OutageLab vm(int vmid, String node, String storage, String ha, boolean running, String... lines) {
    String disk = "scsi0: " + storage + ":vm-" + vmid + "-disk-0,size=1G\n";
    cluster.addGuest(Kind.QEMU, vmid, node, disk + String.join("\n", lines) + "\n", running);
    if (!ha.isEmpty()) {
      var resource = new HaResource("vm:" + vmid);
      resource.options().put("state", ha);
      resource.crmState(ha);
      cluster.change(state -> state.haResources().put(resource.sid(), resource));
    }
    return this;
  }

  /** Adds an HA rule with the given names and values. */
  OutageLab rule(String type, String resources, String... options) {
    cluster.change(state -> {
      String name = "rule" + state.haRules().size();
      var rule = new Doc().put("rule", name).put("type", type).put("resources", resources);
      SimulatedCluster.options(options).forEach(rule::put);
      state.haRules().put(name, rule);
    });
    return this;
  }

  OutageLab bridge(String node, String name) {
    cluster.change(state -> {
      var host = state.node(node);
      host.network()
          .file(
              host.network().file()
                  + "\nauto %s\niface %s inet manual\n\tbridge-ports none\n".formatted(name, name));
      host.reloadNetwork();
    });
    return this;
  }

  OutageLab replicated(int vmid, String from, String to) {
    String id = vmid + "-" + to.substring(1);
    cluster.change(state ->
        state
            .replication()
            .run(
                state.replication().add(id, to),
                state.guest(Objects.requireNonNull(state.findGuest(vmid)).kind(), from, vmid),
                line -> {}));
    return this;
  }

  OutageForecast forecast() {
    return forecast(proxmox);
  }

  OutageForecast forecast(Proxmox through) {
    cluster.advance(Duration.ofSeconds(20));
    Observer observer = Observer.over(through);
    return OutageReader.forecast(
        through, observer, observer.observe(ObservationRequest.of(new TreeSet<>())));
  }

  Outage failure(String node) {
    return requireNonNull(forecast().failure(node));
  }

  void crash(String node) {
    cluster.change(state -> PowerLoss.crash(state, state.node(node)));
    cluster.advance(Duration.ofMinutes(20));
  }

  void cutPower() {
    cluster.change(state -> {
      state.nodes().forEach(node -> PowerLoss.crash(state, node));
      PowerLoss.boot(state, List.copyOf(state.nodes()));
    });
    cluster.advance(Duration.ofMinutes(20));
  }

  /** Returns the node of each guest that is predicted to run after an outage. */
  SortedMap<Integer, String> expected(Outage outage) {
    SortedMap<Integer, String> expected = running();
    outage.guests().forEach(one -> expected.remove(one.guest().vmid()));
    outage
        .with(GuestOutcome.Result.STARTS)
        .forEach(one -> expected.put(one.guest().vmid(), requireNonNull(one.node())));
    return expected;
  }

  List<String> failedTasks() {
    return cluster.with(state ->
        state.tasks().all().stream()
            .filter(task -> !task.isOk())
            .map(task -> task.id() + " on " + task.node() + ": " + task.exitStatus())
            .toList());
  }

  /** Returns the node of each running guest. */
  SortedMap<Integer, String> running() {
    var running = new TreeMap<Integer, String>();
    cluster.change(state ->
        state.guests().stream()
            .filter(one -> one.isRunning())
            .forEach(one -> running.put(one.vmid(), one.node())));
    return running;
  }
}
