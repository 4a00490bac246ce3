package pivm.engine.answers;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import pivm.engine.PivmException;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.manifests.PromiseFiles;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.PromiseResult;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.reach.ClusterNetwork;
import pivm.engine.model.reach.ConnectionPromise;
import pivm.engine.observe.FirewallReader;
import pivm.engine.plan.ClusterSession;
import pivm.engine.run.notice.Notice;
import pivm.engine.run.notice.NoticeSender;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/** Whether the cluster keeps the manifests' promises now, whoever has changed it. */
public record PromiseReport(List<PromiseResult> results) {
  /** Checks the promises. If the cluster doesn't answer, they are unknown. */
  public record Check(Inventory seen) implements Query<PromiseReport> {
    @Override
    public PromiseReport answer(ClusterSession cluster, Visibility viewer) {
      try {
        return read(cluster, seen).seenBy(viewer);
      } catch (ProxmoxException away) {
        return unread(cluster.workspace()).seenBy(viewer);
      }
    }
  }

  /** A promise may name any guest or user, and its result gives rules or permissions away. */
  public static boolean shows(PromiseResult.Kind kind, Visibility viewer) {
    return kind == PromiseResult.Kind.ACCESS
        ? viewer.seesPermissions()
        : VisibleNetwork.isWhole(viewer);
  }

  public static boolean showsAny(Visibility viewer) {
    return Stream.of(PromiseResult.Kind.values()).anyMatch(kind -> shows(kind, viewer));
  }

  public PromiseReport seenBy(Visibility viewer) {
    return new PromiseReport(results.stream().filter(one -> shows(one.kind(), viewer)).toList());
  }

  public static PromiseReport read(ClusterSession manager, Inventory seen) {
    return read(manager.workspace(), manager.connection(), seen, manager.time().now());
  }

  /** Reads nothing from the cluster if there are no promises. */
  public static PromiseReport read(
      Workspace workspace, ClusterConnection connection, Inventory seen, Instant now) {
    List<PromiseResult> results =
        new ArrayList<>(
            connections(
                workspace,
                () ->
                    FirewallReader.everything(connection.proxmox(), connection.observer(), seen)));
    results.addAll(
        check(
            workspace,
            PromiseResult.Kind.ACCESS,
            lines ->
                new AccessQueries(connection.proxmox(), connection.user(), seen, now)
                    .check(lines)));
    return new PromiseReport(results);
  }

  /**
   * Checks the promises about connections.
   *
   * @param firewall returns {@link FirewallReader#everything}; only asked if there are any
   */
  public static List<PromiseResult> connections(Workspace workspace, Supplier<Inventory> firewall) {
    return check(
        workspace,
        PromiseResult.Kind.CONNECTION,
        lines -> {
          Inventory read = firewall.get();
          var network = new ClusterNetwork(read, Objects.requireNonNull(read.firewall()));
          return lines.stream().map(line -> ConnectionPromise.parse(line).check(network)).toList();
        });
  }

  private static PromiseReport unread(Workspace workspace) {
    return new PromiseReport(
        Stream.of(PromiseResult.Kind.values())
            .flatMap(kind ->
                check(
                    workspace, kind, lines -> unknown(kind, lines, "the cluster couldn't be read"))
                    .stream())
            .toList());
  }

  private static List<PromiseResult> check(
      Workspace workspace,
      PromiseResult.Kind kind,
      Function<List<String>, List<PromiseResult>> check) {
    List<String> lines;
    try {
      lines = PromiseFiles.read(workspace, kind);
    } catch (PivmException invalid) {
      return unknown(kind, List.of("all"), invalid.lines().getFirst());
    }
    return lines.isEmpty() ? List.of() : check.apply(lines);
  }

  private static List<PromiseResult> unknown(
      PromiseResult.Kind kind, List<String> lines, String reason) {
    return lines.stream()
        .map(line -> new PromiseResult(kind, line, PromiseResult.Status.UNKNOWN, reason))
        .toList();
  }

  /** {@code 1 of 2 promises kept.} */
  public String totals() {
    return (results.size() - problems().size())
        + " of "
        + CountedNouns.of(results.size(), "promise")
        + " kept.";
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
