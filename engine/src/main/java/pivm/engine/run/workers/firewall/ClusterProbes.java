package pivm.engine.run.workers.firewall;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.workers.health.HealthCheck;
import pivm.engine.run.workers.network.ReachabilityCheck;
import pivm.proxmox.ClusterStatus;
import pivm.proxmox.command.NodeShell;

/**
 * The connections to a cluster's nodes and to the health ports of its guests.
 *
 * @param reach connects to a node as PIVM does, and so through the node that PIVM talks to
 * @param direct false if the nodes' addresses mean nothing on this machine, as behind a tunnel
 */
public record ClusterProbes(
    ReachabilityCheck reach,
    BooleanSupplier direct,
    NodeShell shell,
    Supplier<DesiredState> declared,
    Predicate<ObservedGuest> runsPivm)
    implements Probe.Source {
  private static final int API = 8006;
  private static final int SSH = 22;
  private static final int MILLIS = 3000;

  @Override
  public List<Probe> of(FirewallOperation operation, WorkContext context) {
    var plan = new PlannedClosings(operation, context.proxmox(), context.observer());
    List<Probe> all = new ArrayList<>();
    if (operation.wayBack() != FirewallOperation.WayBack.NOT_NEEDED) {
      all.addAll(ofNodes(context, plan));
    }
    for (int vmid : operation.guests()) {
      DesiredGuest entry = declared.get().guest(vmid);
      GuestHealth health = entry == null ? null : entry.health();
      boolean ports = health != null && !health.ports().isEmpty();
      ObservedGuest guest =
          ports || vmid == operation.vmid() ? context.observer().guest(vmid) : null;
      if (guest != null && guest.running() && health != null && ports) {
        all.add(ofHealth(guest, health, context, plan));
      }
      if (guest != null && runsPivm.test(guest)) {
        all.add(Probe.vital("the API", () -> reach.problem(guest.node()) == null));
      }
    }
    return all;
  }

  private List<Probe> ofNodes(WorkContext context, PlannedClosings plan) {
    List<Probe> all = new ArrayList<>();
    for (ClusterStatus.Member member : members(context)) {
      String node = member.name();
      String address = member.address();
      all.add(Probe.vital(node, () -> reach.problem(node) == null));
      if (!address.isEmpty() && direct.getAsBoolean()) {
        all.add(Probe.vital("port " + API + " of " + node, () -> connects(address, API)));
        all.add(
            new Probe(
                "port " + SSH + " of " + node,
                () -> connects(address, SSH),
                () -> plan.closes(null, Subject.node(node), List.of(SSH))));
      }
    }
    int online = members(context).size();
    all.add(
        new Probe(
            "the cluster's other members (corosync)",
            () -> members(context).size() >= online,
            null,
            false));
    return all;
  }

  /** Returns the nodes that are online. */
  static List<ClusterStatus.Member> members(WorkContext context) {
    return ClusterStatus.read(context.proxmox()).online();
  }

  private Probe ofHealth(
      ObservedGuest guest, GuestHealth health, WorkContext context, PlannedClosings plan) {
    var check = new HealthCheck(context.proxmox(), context.time(), shell);
    var ports = new GuestHealth(health.tcp(), health.http(), false, null, health.within());
    return new Probe(
        "the health port of guest " + guest.vmid(),
        () -> check.diagnose(guest, ports).works(),
        () ->
            plan.closes(
                shell.reaches(guest.node()) ? guest.node() : null,
                guest.asSubject(),
                health.ports()));
  }

  private static boolean connects(String address, int port) {
    try (var socket = new Socket()) {
      socket.connect(new InetSocketAddress(address, port), MILLIS);
      return true;
    } catch (IOException silent) {
      return false;
    }
  }
}
