package pivm.engine.observe;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.NodeConditions;
import pivm.engine.model.inventory.ReplicationJob;
import pivm.engine.model.inventory.UnreadPart;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/**
 * Reads the condition of nodes: failed services, new kernels that are waiting for a reboot, running
 * tasks and replication. The nodes are asked in parallel.
 */
public final class ConditionReader {

  /** Installed kernel packages (pve-manager, PVE/API2/APT.pm {@code versions}). */
  private static final Pattern KERNEL =
      Pattern.compile("(?:pve|proxmox)-kernel-(\\d[\\d.]*-\\d+-pve)(?:-signed)?");

  /** Console tasks, which run as long as a user has the console open. */
  private static final Set<String> CONSOLES =
      Set.of("vncproxy", "vncshell", "spiceproxy", "spiceshell", "termproxy");

  private final Proxmox proxmox;

  public ConditionReader(Proxmox proxmox) {
    this.proxmox = proxmox;
  }

  /** A node's responses. */
  private record NodeResult(
      String node, List<String> failed, @Nullable String kernel, @Nullable UnreadPart unknown) {}

  /** Reads the conditions. Nodes that don't answer are reported as unknown. */
  public NodeConditions read(Inventory inventory) {
    List<String> online =
        inventory.nodes().values().stream().filter(Node::online).map(Node::name).toList();
    var failed = new TreeMap<String, List<String>>();
    var kernels = new TreeMap<String, String>();
    List<UnreadPart> unknown = new ArrayList<>();
    for (NodeResult one : ParallelReads.mapSlow(online, this::of)) {
      if (!one.failed().isEmpty()) {
        failed.put(one.node(), one.failed());
      }
      if (one.kernel() != null) {
        kernels.put(one.node(), one.kernel());
      }
      if (one.unknown() != null) {
        unknown.add(one.unknown());
      }
    }
    List<ReplicationJob> replication = replication(inventory, unknown);
    return new NodeConditions(failed, kernels, tasks(unknown), replication, unknown);
  }

  /** Reads only the status of replication, with one call for each node that runs a job. */
  public NodeConditions replication(Inventory inventory) {
    List<UnreadPart> unknown = new ArrayList<>();
    List<ReplicationJob> replication = replication(inventory, unknown);
    return new NodeConditions(new TreeMap<>(), new TreeMap<>(), List.of(), replication, unknown);
  }

  private List<ReplicationJob> replication(Inventory inventory, List<UnreadPart> unknown) {
    return ReplicationReading.withStatus(
            proxmox,
            inventory,
            inventory.guests().keySet(),
            Set.of(),
            Collections.synchronizedList(unknown))
        .replication()
        .orElse(List.of());
  }

  private NodeResult of(String node) {
    try {
      List<String> failed = new ArrayList<>();
      for (Json.Obj service : proxmox.call(ApiCall.get("/nodes/" + node + "/services")).objects()) {
        if ("failed".equals(service.text("active-state"))) {
          failed.add(service.text("name", ""));
        }
      }
      return new NodeResult(node, failed, waitingKernel(node), null);
    } catch (ProxmoxException failure) {
      return new NodeResult(
          node,
          List.of(),
          null,
          new UnreadPart(
              "services and kernel of " + node, String.valueOf(failure.getMessage()).strip()));
    }
  }

  /**
   * Returns the newest installed kernel; null if that kernel is already running, or if the
   * installed or running version is unknown.
   */
  private @Nullable String waitingKernel(String node) {
    String running = null;
    List<String> installed = new ArrayList<>();
    for (Json.Obj one : proxmox.call(ApiCall.get("/nodes/" + node + "/apt/versions")).objects()) {
      Matcher kernel = KERNEL.matcher(one.text("Package", ""));
      if (kernel.matches() && "Installed".equals(one.text("CurrentState"))) {
        installed.add(kernel.group(1));
      }
      running = one.text("RunningKernel") == null ? running : one.text("RunningKernel");
    }
    Comparator<String> byVersion = Comparator.comparing(ConditionReader::numbers, Arrays::compare);
    String newest = installed.stream().max(byVersion).orElse(null);
    return newest != null && running != null && byVersion.compare(newest, running) > 0
        ? newest
        : null;
  }

  private static int[] numbers(String version) {
    return Pattern.compile("\\d{1,9}")
        .matcher(version)
        .results()
        .mapToInt(match -> Integer.parseInt(match.group()))
        .toArray();
  }

  private List<NodeConditions.RunningTask> tasks(List<UnreadPart> unknown) {
    List<NodeConditions.RunningTask> running = new ArrayList<>();
    try {
      for (Json.Obj task : proxmox.call(ApiCall.get("/cluster/tasks")).objects()) {
        Long since = task.integer("starttime");
        if (task.integer("endtime") == null
            && since != null
            && !CONSOLES.contains(task.text("type", ""))) {
          running.add(
              new NodeConditions.RunningTask(
                  task.text("node", ""),
                  task.text("type", ""),
                  task.text("id", ""),
                  task.text("user", ""),
                  Instant.ofEpochSecond(since)));
        }
      }
    } catch (ProxmoxException failure) {
      unknown.add(new UnreadPart("tasks", String.valueOf(failure.getMessage()).strip()));
    }
    return running;
  }
}
