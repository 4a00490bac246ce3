package pivm.engine.run.workers.sdn;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.datacenter.sdn.SdnRows;
import pivm.engine.kinds.datacenter.sdn.SdnState;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.work.Wait;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.workers.collection.CollectionReading;
import pivm.engine.run.workers.health.GuestHealthChecks;
import pivm.engine.run.workers.health.HealthDiagnosis;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TaskEntry;
import pivm.proxmox.TaskQuery;
import pivm.proxmox.Upid;
import pivm.proxmox.command.NodeShell;

/**
 * Finds out what applying SDN did to the nodes and guests. Proxmox's own task succeeds even if
 * every node fails.
 */
record SdnResults(WorkContext context, NodeShell shell, boolean fromGit) {
  private static final Wait RELOAD = Wait.upTo(Duration.ofMinutes(3)).every(Duration.ofMillis(500));

  /**
   * The state before SDN is applied.
   *
   * @param reloads the latest task that reloaded the network, by node; empty if there is none
   * @param healthy the guests on vnets that pass their health checks
   */
  record Baseline(
      SortedMap<String, String> reloads, List<SdnState.Fault> faults, List<Healthy> healthy) {}

  record Healthy(int vmid, String subject, GuestHealth health) {}

  ObjectReader reader() {
    return new CollectionReading(context.proxmox(), context.observer());
  }

  /**
   * @param ignored the guests that aren't checked
   */
  Baseline before(DesiredState declared, List<Integer> ignored) throws InterruptedException {
    ObjectReader reader = reader();
    Set<String> vnets = reader.objects(SdnRows.VNETS).objects().keySet();
    var vmids = new TreeSet<Integer>();
    declared.guests().stream()
        .filter(one -> one.health() != null && !ignored.contains(one.vmid()))
        .forEach(one -> vmids.add(one.vmid()));
    List<Healthy> healthy = new ArrayList<>();
    if (!vmids.isEmpty()) {
      Inventory seen = context.observer().observe(vmids);
      vmids.removeIf(vmid ->
          Stream.ofNullable(seen.guest(vmid))
              .flatMap(guest -> NetworkCard.of(guest.config()).stream())
              .noneMatch(card -> card.bridge() != null && vnets.contains(card.bridge())));
      checks(seen)
          .now(vmids, declared, seen)
          .forEach((vmid, found) -> {
            DesiredGuest entry = declared.guest(vmid);
            GuestHealth health = entry == null ? null : entry.health();
            if (found.works() && health != null) {
              healthy.add(new Healthy(vmid, seen.subject(vmid, entry).text(), health));
            }
          });
    }
    return new Baseline(reloads(reader.inventory()), new SdnState(reader).faults(), healthy);
  }

  SortedMap<String, String> reloads(Inventory inventory) {
    var reloads = new TreeMap<String, String>();
    for (String node : inventory.nodes().keySet()) {
      reloads.put(node, inventory.online(node) ? lastReload(node) : "");
    }
    return reloads;
  }

  private String lastReload(String node) {
    return TaskQuery.all(node).type("srvreload").read(context.proxmox()).stream()
        .map(TaskEntry::upid)
        .filter(task -> task.id().equals("networking"))
        .max(Upid.OLDEST_FIRST)
        .map(Upid::text)
        .orElse("");
  }

  /** Waits for the nodes, and returns what is worse than before. */
  List<String> problems(Baseline before) throws InterruptedException {
    List<String> problems = new ArrayList<>();
    Map<String, List<String>> logs = new TreeMap<>();
    before
        .reloads()
        .forEach((node, last) -> {
          String problem = reloadProblem(node, last, logs);
          if (problem != null) {
            problems.add(problem);
            show(node, logs);
          }
        });
    if (!problems.isEmpty()) {
      return problems;
    }
    ObjectReader reader = reader();
    for (SdnState.Fault fault : new SdnState(reader).faults()) {
      if (before.faults().contains(fault)) {
        context.remark(fault.sentence() + ", as before");
      } else {
        problems.add(fault.sentence());
        show(fault.node(), logs);
      }
    }
    Instant since = context.now();
    for (Healthy guest : problems.isEmpty() ? before.healthy() : List.<Healthy>of()) {
      context.waiting("checking " + guest.subject());
      for (HealthDiagnosis found :
          checks(reader.inventory())
              .after(new TreeMap<>(Map.of(guest.vmid(), guest.health())), since)
              .values()) {
        if (found.fails()) {
          problems.add(guest.subject() + " is no longer healthy: " + found.reason());
        } else if (!found.works()) {
          context.remark(guest.subject() + " couldn't be checked: " + found.reason());
        }
      }
    }
    return problems;
  }

  /** Shows a node's log once. A reload that skips a vnet succeeds, and only its log says why. */
  private void show(String node, Map<String, List<String>> logs) {
    Stream.ofNullable(logs.remove(node))
        .flatMap(List::stream)
        .filter(line -> !line.isBlank() && !line.equals("TASK OK"))
        .forEach(line -> context.log(node + ": " + line));
  }

  /**
   * @param logs receives the log of the node's reload
   */
  private @Nullable String reloadProblem(String node, String last, Map<String, List<String>> logs) {
    String missing =
        context.await(
            RELOAD,
            () -> {
              try {
                return lastReload(node).equals(last) ? node + " hasn't reloaded its network" : null;
              } catch (ProxmoxException refused) {
                return node + " doesn't answer: " + ObjectReader.reason(refused);
              }
            });
    Upid task = missing == null ? Upid.parse(lastReload(node)) : null;
    if (task == null) {
      return missing;
    }
    TaskEnd end = context.follow(task, _ -> {});
    logs.put(node, end.log());
    if (!end.ok()) {
      return node + " failed to reload its network: " + end.exitStatus();
    }
    // Proxmox only logs these (pve-network, apply in Frr.pm and generate_frr_config in SDN.pm).
    if (end.log().stream().anyMatch(line -> line.contains("restarting frr failed"))) {
      return node + " failed to restart FRR, which does its routing";
    }
    if (end.log().stream().anyMatch(line -> line.contains("frr is not installed"))) {
      context.remark(
          node
              + " has no FRR, so no controller or fabric works there; install frr and frr-pythontools");
    }
    if (!end.exitStatus().equals("OK")) {
      context.remark(node + " reloaded its network with warnings");
      show(node, logs);
    }
    return null;
  }

  private GuestHealthChecks checks(Inventory seen) {
    return GuestHealthChecks.allowedBy(
        seen.rights(), fromGit, context.proxmox(), context.observer(), shell, context.time());
  }
}
