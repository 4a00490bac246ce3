package pivm.engine.procedures.node;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.run.lock.WorkThreads;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ClusterStatus;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.json.Json;

/**
 * Reads Ceph's state and sets its flag {@code noout}. Proxmox answers {@code /cluster/ceph} on the
 * node that receives the call, which may have no Ceph although other nodes do (pve-manager,
 * PVE/API2/Cluster/Ceph.pm). It has no call that sets a flag on another node.
 */
public record CephCluster(Proxmox proxmox, NodeShell shell) {
  private static final String NOOUT = "/cluster/ceph/flags/noout";
  private static final Duration COMMAND = Duration.ofSeconds(30);

  /** The states of the flag {@code noout}. */
  public enum Noout {
    NO_CEPH,
    UNREADABLE,
    SET,
    UNSET,
    /** It isn't set, and PIVM can't reach a node on which it could be set. */
    OUT_OF_REACH
  }

  /**
   * @param monitors the nodes whose monitors are in Ceph's quorum
   */
  public record State(Noout noout, Set<String> monitors) {}

  /**
   * @param node the node that answered; null for the one that PIVM is connected to
   */
  private record Status(@Nullable String node, Json.Obj json) {}

  public State state() throws InterruptedException {
    try {
      Status status = status();
      if (status == null) {
        return new State(Noout.NO_CEPH, Set.of());
      }
      var monitors = new TreeSet<String>();
      status
          .json()
          .list("quorum_names")
          .forEach(name -> monitors.add(String.valueOf(name.asText())));
      return new State(noout(status), monitors);
    } catch (ProxmoxException refused) {
      return new State(Noout.UNREADABLE, Set.of());
    }
  }

  private Noout noout(Status status) {
    String node = status.node();
    if (node == null) {
      Json set = proxmox.call(ApiCall.get(NOOUT));
      return Json.object().put("set", set).build().flag("set") ? Noout.SET : Noout.UNSET;
    }
    Json.Obj checks = status.json().get("health").asObject().get("checks").asObject();
    String flags =
        checks.get("OSDMAP_FLAGS").asObject().get("summary").asObject().text("message", "");
    if (List.of(flags.split("[, ]")).contains("noout")) {
      return Noout.SET;
    }
    return shell.reaches(node) ? Noout.UNSET : Noout.OUT_OF_REACH;
  }

  /** Sets or unsets the flag. Returns why that failed; null on success. */
  public @Nullable String noout(boolean set) throws InterruptedException {
    try {
      try {
        proxmox.call(ApiCall.put(NOOUT).with("value", set));
        return null;
      } catch (ProxmoxException refused) {
        String node = nodeForCommand(refused);
        if (node == null) {
          throw refused;
        }
        var task = NodeShell.Task.of("ceph", "osd", set ? "set" : "unset", "noout");
        NodeShell.Result result = shell.run(node, task.within(COMMAND), _ -> {});
        return result.ok() ? null : result.errors().strip();
      }
    } catch (ProxmoxException | IOException failed) {
      return String.valueOf(failed.getMessage()).strip();
    }
  }

  /** Returns a node on which root can do what the API has refused; null if there is none. */
  private @Nullable String nodeForCommand(ProxmoxException refused) throws InterruptedException {
    if (refused instanceof ProxmoxException.Forbidden) {
      return state().monitors().stream().filter(shell::reaches).findFirst().orElse(null);
    }
    Status other = CephHealth.isAbsent(refused) ? otherStatus() : null;
    return other == null ? null : other.node();
  }

  /** Returns why Ceph isn't serving all of its data yet; null if it is. */
  public @Nullable String inactive() throws InterruptedException {
    Status status = status();
    if (status == null) {
      return "no node with Ceph answers";
    }
    Json.Obj groups = status.json().get("pgmap").asObject();
    long active = 0;
    for (Json.Obj one : groups.get("pgs_by_state").objects()) {
      List<String> states = List.of(one.text("state_name", "").split("\\+"));
      active +=
          states.contains("active") && !states.contains("stale") ? one.integer("count", 0) : 0;
    }
    long all = groups.integer("num_pgs", 0);
    return active >= all ? null : active + " of " + all + " placement groups are active";
  }

  /** Returns null if no online node has Ceph. */
  private @Nullable Status status() throws InterruptedException {
    try {
      return new Status(null, proxmox.call(ApiCall.get("/cluster/ceph/status")).asObject());
    } catch (ProxmoxException refused) {
      if (!CephHealth.isAbsent(refused)) {
        throw refused;
      }
      return otherStatus();
    }
  }

  /** Asks all other nodes at once, since a battery may be running down. */
  private @Nullable Status otherStatus() throws InterruptedException {
    var answers = new ConcurrentSkipListMap<String, Json.Obj>();
    var failures = new ConcurrentSkipListMap<String, ProxmoxException>();
    List<Thread> calls =
        ClusterStatus.read(proxmox).othersOnline().stream()
            .map(node -> WorkThreads.start(node, () -> ask(node, answers, failures)))
            .toList();
    for (Thread call : calls) {
      call.join();
    }
    if (answers.isEmpty() && !failures.isEmpty()) {
      throw failures.firstEntry().getValue();
    }
    return answers.isEmpty()
        ? null
        : new Status(answers.firstKey(), answers.firstEntry().getValue());
  }

  private void ask(
      String node, Map<String, Json.Obj> answers, Map<String, ProxmoxException> failures) {
    try {
      answers.put(node, proxmox.call(ApiCall.get("/nodes/" + node + "/ceph/status")).asObject());
    } catch (ProxmoxException refused) {
      if (!CephHealth.isAbsent(refused)) {
        failures.put(node, refused);
      }
    }
  }
}
