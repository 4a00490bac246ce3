package pivm.engine.run.workers.network;

import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.network.NodeNetwork;
import pivm.engine.kinds.network.PendingDiff;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.RecordCodec.Adapter;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/**
 * Records the pending changes that PIVM has written on each node. Without this record, PIVM
 * couldn't distinguish its own changes from manual edits, and wouldn't know the active
 * configuration while changes are pending.
 */
public final class StagedStore {
  private static final String DOCUMENT = "network";
  private static final RecordCodec CODEC =
      RecordCodec.COMMON.with(
          new Adapter<>(
              NodeNetwork.class, NodeNetwork::listed, json -> NodeNetwork.of(json, null)));

  private final Store store;

  /**
   * Pending changes written by PIVM.
   *
   * @param diff fingerprint of Proxmox's diff after writing; empty during the write
   * @param before the interfaces without pending changes
   */
  public record Staged(String diff, NodeNetwork before) {

    /** True if the node's pending changes are exactly the recorded ones. */
    public boolean is(@Nullable String pending) {
      return pending != null && !diff.isEmpty() && PendingDiff.fingerprint(pending).equals(diff);
    }
  }

  public StagedStore(Store store) {
    this.store = store;
  }

  /** The nodes with recorded changes. */
  public SortedSet<String> nodes() {
    return new TreeSet<>(store.read(DOCUMENT).asObject().members().keySet());
  }

  /** The last changes written on a node; null if not found. */
  public @Nullable Staged of(String node) {
    Json form = store.read(DOCUMENT).asObject().get(node);
    return form instanceof Json.Obj stored ? CODEC.read(Staged.class, stored) : null;
  }

  /**
   * Records changes before or after they are written.
   *
   * @param diff Proxmox's diff; null before the write
   */
  public void keep(String node, @Nullable String diff, NodeNetwork before) {
    var staged = new Staged(diff == null ? "" : PendingDiff.fingerprint(diff), before);
    store.change(DOCUMENT, all -> all.asObject().with(node, CODEC.write(staged)));
  }

  /** Removes the record once none of PIVM's changes are pending. */
  public void forget(String node) {
    store.change(DOCUMENT, all -> all.asObject().without(node));
  }
}
