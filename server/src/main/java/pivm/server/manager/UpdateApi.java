package pivm.server.manager;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manager.ClusterManager;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.text.calendar.CalendarExpression;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;
import pivm.server.service.Overview.Fact;
import pivm.server.service.PageRequest;
import pivm.server.service.UpdatesView;
import pivm.server.service.UpdatesView.Node;
import pivm.server.service.UpdatesView.Result;

/**
 * Provides the pending updates for nodes and containers, and the results of the most recent
 * updates.
 */
final class UpdateApi implements ManagedKinds.Source {
  private static final Duration FRESH = Duration.ofMinutes(2);

  private final ClusterCache cache;
  private final TimeSource time;

  private record CachedUpdates(
      @Nullable Instant nodesNext,
      @Nullable Instant containersNext,
      List<String> held,
      List<Node> nodes,
      List<Result> containers) {}

  UpdateApi(ClusterCache cache, TimeSource time) {
    this.cache = cache;
    this.time = time;
  }

  UpdatesView updates(AccessRights rights) {
    Inventory inventory = cache.view().planned().inventory();
    CachedUpdates updates = cache.get("updates", FRESH, manager -> seen(manager, inventory));
    return new UpdatesView(
        updates.nodesNext(),
        updates.nodes().stream()
            .filter(node -> rights.has("/nodes/" + node.name(), "Sys.Audit"))
            .toList(),
        updates.containersNext(),
        updates.containers().stream()
            .filter(one -> GuestOverview.sees(rights, one.vmid()))
            .toList(),
        updates.held(),
        PageRequests.may(new PageRequest(PageRequest.Verb.UPDATE_NODES, "", ""), rights),
        PageRequests.may(new PageRequest(PageRequest.Verb.UPDATE_CONTAINERS, "", ""), rights));
  }

  private CachedUpdates seen(ClusterManager manager, Inventory inventory) {
    Instant now = time.now();
    Json.Arr last = manager.hostUpdates().last(null, now);
    List<Node> nodes = new ArrayList<>();
    for (String name : inventory.nodes().keySet()) {
      Json.Obj result =
          last.objects().stream()
              .filter(one -> one.text("node", "").equals(name))
              .findFirst()
              .orElse(Json.object().build());
      nodes.add(node(manager, inventory, name, result));
    }
    return new CachedUpdates(
        next(manager.declared().of(ResourceKinds.HOST_UPDATES).schedule(), now),
        next(manager.declared().of(ResourceKinds.CONTAINER_UPDATES).schedule(), now),
        manager.declared().of(ResourceKinds.HOST_UPDATES).hold(),
        nodes,
        containers(manager, inventory, now));
  }

  private static @Nullable Instant next(String schedule, Instant now) {
    return CalendarExpression.parse(schedule, ZoneId.systemDefault()).next(now);
  }

  private static Node node(
      ClusterManager manager, Inventory inventory, String name, Json.Obj last) {
    List<String> packages = new ArrayList<>();
    boolean known = inventory.online(name);
    try {
      ApiCall call = ApiCall.get("/nodes/" + name + "/apt/update");
      if (known) {
        manager
            .connection()
            .proxmox()
            .call(call)
            .objects()
            .forEach(one -> packages.add(one.text("Package", "")));
      }
    } catch (ProxmoxException unavailable) {
      known = false;
    }
    String at = last.text("at");
    return new Node(
        name,
        known,
        packages,
        packages.stream().anyMatch(one -> one.matches("(proxmox|pve)-kernel-\\d.*")),
        last.text("summary", ""),
        at == null ? null : Instant.parse(at));
  }

  private static List<Result> containers(ClusterManager manager, Inventory inventory, Instant now) {
    List<Result> results = new ArrayList<>();
    for (Json.Obj one : manager.containerUpdates().last(null, now).objects()) {
      int vmid = (int) one.integer("vmid", 0);
      ObservedGuest guest = inventory.guest(vmid);
      results.add(
          new Result(
              vmid,
              guest == null || guest.name().isEmpty() ? one.text("subject", "") : guest.name(),
              one.text("node", ""),
              one.flag("good"),
              one.text("summary", ""),
              Instant.parse(one.text("at", Instant.EPOCH.toString()))));
    }
    results.sort(Comparator.comparing(Result::good).thenComparingInt(Result::vmid));
    return results;
  }

  @Override
  public boolean shows(ResourceKind<?> kind) {
    return kind.equals(ResourceKinds.HOST_UPDATES) || kind.equals(ResourceKinds.CONTAINER_UPDATES);
  }

  @Override
  public Fact fact(String summary) {
    return new Fact("Updates", summary, "/updates");
  }

  @Override
  public String summary(ClusterManager manager, Inventory inventory, AccessRights rights) {
    return summary(updates(rights));
  }

  private static String summary(UpdatesView seen) {
    List<String> parts = new ArrayList<>();
    long known = seen.nodes().stream().filter(UpdatesView.Node::known).count();
    long pending = seen.nodes().stream().filter(node -> !node.packages().isEmpty()).count();
    if (known > 0) {
      parts.add(
          (pending == 0 ? "none pending on " : "pending on " + pending + " of ")
              + CountedNouns.of(known, "node"));
    }
    if (known > 0 && known < seen.nodes().size()) {
      parts.add("unknown on " + (seen.nodes().size() - known));
    }
    long failed = seen.containers().stream().filter(one -> !one.good()).count();
    if (failed > 0) {
      parts.add(CountedNouns.of(failed, "container needs", "containers need") + " attention");
    }
    return String.join("; ", parts);
  }
}
