package pivm.engine.plan.books;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.SshNodes;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.store.Documents;
import pivm.engine.store.RecordCodec;
import pivm.proxmox.ProxmoxException;

/**
 * Records which repository a cluster follows. Unlike a hold, it is never copied from the pool into
 * a store: there it means that the store's own agent follows the repository.
 */
public final class SourceRecord {
  private static final String POOL = Cluster.SOURCE_POOL;

  private final Documents own;
  private final @Nullable Pools pools;
  private final @Nullable SshNodes ssh;

  SourceRecord(Documents own, @Nullable Pools pools, @Nullable SshNodes ssh) {
    this.own = own;
    this.pools = pools;
    this.ssh = ssh;
  }

  /** Returns null if the cluster follows none. */
  public @Nullable GitSource read() {
    GitSource source = GitSource.of(own);
    String comment =
        source != null || pools == null ? "" : pools.comments().get().getOrDefault(POOL, "");
    if (!comment.isEmpty()) {
      return Optional.ofNullable(GitSource.ofComment(comment))
          .orElseThrow(() -> Pools.damaged(POOL, "whether this cluster follows git"));
    }
    return source;
  }

  /**
   * Sets the repository that this machine's agent follows; null for none.
   *
   * @return why other machines can't see the change, if so
   */
  public Optional<String> change(@Nullable GitSource source) {
    own.change(GitSource.DOCUMENT, _ -> RecordCodec.COMMON.json(source));
    return send(source);
  }

  /** Removes all that a lost agent has left, as far as this machine reaches. */
  public void removeEverywhere() throws IOException, InterruptedException {
    if (ssh != null) {
      ssh.output(List.of("rm", "-f", "/etc/pve/priv/pivm/" + GitSource.DOCUMENT + ".json"));
    }
    change(null);
  }

  /** Writes the pool if this machine's agent hasn't done so yet. */
  public void share() {
    Optional.ofNullable(GitSource.of(own)).ifPresent(this::send);
  }

  private Optional<String> send(@Nullable GitSource source) {
    if (pools == null) {
      return Optional.of("there is no connection to the cluster");
    }
    try {
      String comment = pools.comments().get().get(POOL);
      if (source == null) {
        if (comment != null) {
          pools.delete(POOL);
        }
      } else if (comment == null) {
        pools.create(POOL, source.comment());
      } else if (!comment.equals(source.comment())) {
        pools.update(POOL, source.comment());
      }
      return Optional.empty();
    } catch (ProxmoxException failed) {
      return Optional.of(Pools.reason(failed));
    }
  }
}
