package pivm.engine.kinds.nodeupdate;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/**
 * Stores the state of host updates: each node's latest result, the guests to move back or start
 * again, and the remaining nodes of an interrupted run.
 */
final class HostRecords {
  private static final String RESTARTED = "restartedFrom";
  private static final String FAILED = "failedBefore";

  private static final String DOCUMENT = "updates/hosts";
  private static final String NODES = "nodes";
  private static final String OPEN = "open";

  private final Store store;

  HostRecords(Store store) {
    this.store = store;
  }

  /** The boot id that the node had before its restart; null if no restart is in progress. */
  @Nullable String restartedFrom(String node) {
    String boot = node(node).text(RESTARTED);
    return boot == null || boot.isEmpty() ? null : boot;
  }

  /** Services that had already failed before the restart. */
  List<String> failedBefore(String node) {
    return texts(node(node).list(FAILED));
  }

  /** Records that the node is about to restart. */
  void restarting(String node, HostFacts before) {
    Json failed = Json.array(before.failed().stream().map(Json::of).toList());
    node(node, form -> form.put(RESTARTED, before.boot()).put(FAILED, failed));
  }

  /** Records that the restart has finished or didn't take place. */
  void restarted(String node) {
    node(node, form -> form.put(RESTARTED, "").put(FAILED, Json.array(List.of())));
  }

  /**
   * Returns the nodes whose drain still has to be reverted, because they are in HA maintenance mode
   * or their guests were migrated or shut down.
   */
  List<String> drained() {
    List<String> drained = new ArrayList<>();
    nodes()
        .forEach((node, form) -> {
          if (!DrainRecord.open(form.asObject()).isEmpty()) {
            drained.add(node);
          }
        });
    return drained;
  }

  /** The changes that an update has made to empty a node. */
  DrainRecord drain(String node) {
    return new DrainRecord(() -> node(node), change -> node(node, change));
  }

  /** All nodes that were updated from this machine. */
  SequencedMap<String, Json> nodes() {
    return nodes(store.read(DOCUMENT)).members();
  }

  private static Json.Obj nodes(Json document) {
    return document.asObject().get(NODES).asObject();
  }

  /** The stored state of a node. */
  Json.Obj node(String name) {
    return nodes(store.read(DOCUMENT)).get(name).asObject();
  }

  /** Changes the stored state of a node. */
  void node(String name, UnaryOperator<Json.Builder> change) {
    store.change(
        DOCUMENT,
        before -> {
          Json.Obj nodes = nodes(before);
          Json.Obj node = change.apply(nodes.get(name).asObject().toBuilder()).build();
          return before.asObject().with(NODES, nodes.with(name, node));
        });
  }

  /** The remaining nodes of a run; empty if no run is in progress. */
  List<String> open() {
    return texts(store.read(DOCUMENT).asObject().list(OPEN));
  }

  void open(List<String> nodes) {
    store.change(DOCUMENT, before -> before.asObject().with(OPEN, texts(nodes)));
  }

  /** Records that a node is finished. */
  void done(String node) {
    store.change(
        DOCUMENT,
        before -> {
          List<String> rest = new ArrayList<>(texts(before.asObject().list(OPEN)));
          rest.remove(node);
          return before.asObject().with(OPEN, texts(rest));
        });
  }

  private static List<String> texts(List<Json> list) {
    return list.stream().map(Json::asText).filter(Objects::nonNull).toList();
  }

  private static Json texts(Collection<String> list) {
    return Json.array(list.stream().map(Json::of).toList());
  }
}
