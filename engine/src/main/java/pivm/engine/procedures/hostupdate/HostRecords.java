package pivm.engine.procedures.hostupdate;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import pivm.engine.procedures.guestupdate.PatchResult;
import pivm.engine.procedures.maintenance.DrainLog;
import pivm.engine.procedures.maintenance.DrainRecord;
import pivm.engine.procedures.node.NodeRestart;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/**
 * Stores the state of host updates: each node's latest result, the guests to move back or start
 * again, and the remaining nodes of an interrupted run. A node's records share one JSON object,
 * which {@code pivm update hosts --last --json} prints.
 */
final class HostRecords {
  private static final String DOCUMENT = "updates/hosts";
  private static final String NODES = "nodes";

  private final Store store;

  /**
   * A node's state before its restart.
   *
   * @param restartedFrom its boot id; null or empty if no restart is in progress
   * @param failedBefore services that had already failed
   */
  private record Restart(
      @Nullable String restartedFrom,
      List<String> failedBefore,
      @Nullable Instant restartedAt,
      List<String> servicesBefore,
      List<String> storagesBefore) {}

  /**
   * A node's latest upgrade.
   *
   * @param at the time of completion; null if the node has never been upgraded
   * @param reboot why a restart is needed; null if it isn't, or no longer
   * @param result the {@link PatchResult}
   */
  private record Upgrade(
      @Nullable Instant at,
      long seconds,
      boolean good,
      @Nullable String summary,
      @Nullable String reboot,
      Json.Obj result) {
    Upgrade afterRestart() {
      String changed =
          summary == null || reboot == null
              ? summary
              : summary.replace(PatchResult.needed(reboot), "restarted");
      return new Upgrade(at, seconds, good, changed, null, result);
    }
  }

  /**
   * @param open the remaining nodes of a run
   */
  private record Progress(List<String> open) {}

  HostRecords(Store store) {
    this.store = store;
  }

  /** The node's state before its restart; null if no restart is in progress. */
  NodeRestart.@Nullable Before restart(String node) {
    Restart known = read(node, Restart.class);
    String boot = known.restartedFrom();
    return boot == null || boot.isEmpty()
        ? null
        : new NodeRestart.Before(
            boot,
            known.restartedAt(),
            known.failedBefore(),
            known.servicesBefore(),
            known.storagesBefore());
  }

  /** Records that the node is about to restart. */
  void restarting(String node, NodeRestart.Before before) {
    change(
        node,
        Restart.class,
        _ ->
            new Restart(
                before.boot(), before.failed(), before.at(), before.services(), before.storages()));
  }

  /** Records that the restart has finished or didn't take place. */
  void restarted(String node) {
    change(node, Restart.class, _ -> new Restart("", List.of(), null, List.of(), List.of()));
  }

  void upgraded(String node, PatchResult result, Instant since, Instant now) {
    long seconds = Duration.between(since, now).toSeconds();
    change(
        node,
        Upgrade.class,
        _ ->
            new Upgrade(
                now, seconds, result.good(), result.summary(), result.reboot(), result.form()));
  }

  /** True if the node hasn't had the restart that its latest upgrade needs. */
  boolean needsRestart(String node) {
    return read(node, Upgrade.class).reboot() != null;
  }

  /** Clears the reason for the restart. The boot id is kept until the guests are back. */
  void clearRestartReason(String node) {
    if (needsRestart(node)) {
      change(node, Upgrade.class, Upgrade::afterRestart);
    }
  }

  /**
   * Returns the nodes whose drain still has to be reverted, because they are in HA maintenance mode
   * or their guests were migrated or shut down.
   */
  SortedMap<String, DrainRecord> drained() {
    var drained = new TreeMap<String, DrainRecord>();
    nodes()
        .forEach((node, form) ->
            drained.put(node, RecordCodec.COMMON.read(DrainRecord.class, form.asObject())));
    drained.values().removeIf(drain -> !drain.isOpen());
    return drained;
  }

  DrainLog drainLog(String node) {
    return new DrainLog(
        () -> read(node, DrainRecord.class), change -> change(node, DrainRecord.class, change));
  }

  /** All nodes that were updated from this machine, as they are stored. */
  SequencedMap<String, Json> nodes() {
    return nodes(store.read(DOCUMENT)).members();
  }

  private static Json.Obj nodes(Json document) {
    return document.asObject().get(NODES).asObject();
  }

  private <T extends Record> T read(String node, Class<T> type) {
    return RecordCodec.COMMON.read(type, nodes(store.read(DOCUMENT)).get(node).asObject());
  }

  private <T extends Record> void change(String node, Class<T> type, UnaryOperator<T> change) {
    store.change(
        DOCUMENT,
        before -> {
          Json.Obj nodes = nodes(before);
          Json.Obj form = nodes.get(node).asObject();
          Json.Obj changed =
              RecordCodec.COMMON.writeInto(form, change.apply(RecordCodec.COMMON.read(type, form)));
          return before.asObject().with(NODES, nodes.with(node, changed));
        });
  }

  /** The remaining nodes of a run; empty if no run is in progress. */
  List<String> open() {
    return RecordCodec.COMMON.read(Progress.class, store.read(DOCUMENT).asObject()).open();
  }

  void open(List<String> nodes) {
    store.change(
        DOCUMENT, before -> RecordCodec.COMMON.writeInto(before.asObject(), new Progress(nodes)));
  }

  /** Records that a node is finished. */
  void done(String node) {
    store.change(
        DOCUMENT,
        before -> {
          var rest =
              new ArrayList<>(RecordCodec.COMMON.read(Progress.class, before.asObject()).open());
          rest.remove(node);
          return RecordCodec.COMMON.writeInto(before.asObject(), new Progress(rest));
        });
  }
}
