package pivm.engine.manager.query;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import pivm.engine.PivmException;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.connection.ClusterConnection;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.PromiseResult;
import pivm.engine.model.manifest.Promises;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.reach.ClusterNetwork;
import pivm.engine.model.reach.ConnectionPromise;
import pivm.engine.notice.Notice;
import pivm.engine.notice.NoticeSender;
import pivm.engine.observe.FirewallReader;
import pivm.engine.workspace.PromiseFiles;
import pivm.engine.workspace.Workspace;
import pivm.proxmox.json.Json;

/** Whether the cluster keeps the manifests' promises now, whoever has changed it. */
public record PromiseReport(List<PromiseResult> results) {
  public static PromiseReport read(ClusterManager manager, Inventory seen) {
    return read(manager.workspace(), manager.connection(), seen, manager.context().time().now());
  }

  /** Reads nothing from the cluster if there are no promises. */
  public static PromiseReport read(
      Workspace workspace, ClusterConnection connection, Inventory seen, Instant now) {
    Promises promises;
    try {
      promises = PromiseFiles.read(workspace);
    } catch (PivmException invalid) {
      return new PromiseReport(
          List.of(
              new PromiseResult("all", PromiseResult.Status.UNKNOWN, invalid.lines().getFirst())));
    }
    List<PromiseResult> results = new ArrayList<>();
    if (!promises.connections().isEmpty()) {
      Inventory read =
          FirewallReader.completed(connection.proxmox(), connection.observer(), seen, _ -> true);
      read =
          FirewallReader.withAddresses(
              connection.proxmox(), connection.observer(), read, _ -> true);
      var network = new ClusterNetwork(read, Objects.requireNonNull(read.firewall()));
      promises
          .connections()
          .forEach(line -> results.add(ConnectionPromise.parse(line).check(network)));
    }
    if (!promises.access().isEmpty()) {
      results.addAll(
          new AccessQueries(connection.proxmox(), connection.user(), seen, now)
              .check(promises.access()));
    }
    return new PromiseReport(results);
  }

  public boolean isBroken() {
    return results.stream().anyMatch(PromiseResult::isBroken);
  }

  /** Returns a sentence for each broken promise. */
  public List<String> broken() {
    return results.stream().filter(PromiseResult::isBroken).map(PromiseResult::sentence).toList();
  }

  public String headline() {
    return CountedNouns.of(broken().size(), "promise is", "promises are") + " broken.";
  }

  public boolean isComplete() {
    return results.stream().allMatch(one -> one.isKept() || one.isBroken());
  }

  /** Returns the promises that are broken or couldn't be checked. */
  public List<PromiseResult> problems() {
    return results.stream().filter(one -> !one.isKept()).toList();
  }

  public Json json() {
    return Json.array(
        results.stream()
            .map(one ->
                Json.object()
                    .put("promise", one.promise())
                    .put("status", one.status().word())
                    .put("message", one.finding())
                    .build())
            .toList());
  }

  /** Sends one notification for each set of broken promises. */
  public void notify(NoticeSender sender, Instant now) throws InterruptedException {
    if (isBroken()) {
      sender.sendOnce(new Notice(Notice.Event.DRIFT, headline(), broken(), "pivm health"), now);
    }
  }
}
