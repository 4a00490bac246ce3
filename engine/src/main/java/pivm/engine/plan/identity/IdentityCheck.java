package pivm.engine.plan.identity;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.SavedLogin;
import pivm.engine.manifests.StateFolder;
import pivm.engine.manifests.Stores;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.rails.Actor;
import pivm.engine.request.Request;
import pivm.engine.store.FileStore;
import pivm.engine.store.FileStores;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;

/**
 * Keeps manifests from being applied to a freshly installed cluster. That would create the guests
 * empty, and their backup jobs would then prune the good backups.
 *
 * @param fingerprint that of the connected cluster
 */
public record IdentityCheck(
    Workspace workspace,
    ClusterConnection connection,
    String fingerprint,
    Store store,
    Supplier<DesiredState> declared) {
  /** The store's document. It is about this very cluster, so no other may take it over. */
  public static final String DOCUMENT = "identity";

  /**
   * @param replaced the clusters that this one was rebuilt from
   * @param accepted other clusters whose manifests a person has allowed here
   * @param rebuilding true from the start of a rebuild to its end
   */
  private record Stored(List<String> replaced, List<String> accepted, boolean rebuilding) {}

  private Stored stored() {
    return RecordCodec.COMMON.read(Stored.class, store.read(DOCUMENT).asObject());
  }

  private void change(UnaryOperator<Stored> change) {
    store.change(
        DOCUMENT,
        before ->
            RecordCodec.COMMON.write(
                change.apply(RecordCodec.COMMON.read(Stored.class, before.asObject()))));
  }

  private static List<String> both(List<String> some, List<String> more) {
    return Stream.concat(some.stream(), more.stream()).distinct().toList();
  }

  /** Returns the fingerprints that the repository names. */
  public List<String> recorded() {
    return IdentityFile.of(workspace).read();
  }

  /**
   * Returns the fingerprints that the repository should name: this cluster's instead of those that
   * it has replaced.
   */
  public List<String> toRecord() {
    List<String> replaced = stored().replaced;
    return both(
        recorded().stream().filter(one -> !replaced.contains(one)).toList(), List.of(fingerprint));
  }

  /**
   * Names this cluster in the manifest folder, unless it is new or half rebuilt.
   *
   * @return true if the file has changed
   */
  public boolean record() {
    if (!problem().isEmpty() || toRecord().equals(recorded())) {
      return false;
    }
    IdentityFile.of(workspace).write(toRecord());
    return true;
  }

  /** Returns the clusters that the manifests are for; none if they may be applied to this one. */
  public List<String> former() {
    List<String> recorded = recorded();
    if (recorded.contains(fingerprint) || !connection.hasApi()) {
      return List.of();
    }
    Stored stored = stored();
    List<String> allowed = both(stored.replaced, stored.accepted);
    // A simulator is a new cluster at each start, and has nothing to lose.
    List<String> others =
        recorded.isEmpty() && connection.simulated() == null
            ? seen().replacedBy(fingerprint, declared, connection.observer())
            : recorded;
    return Collections.disjoint(others, allowed) ? others : List.of();
  }

  private SeenGuests seen() {
    return new SeenGuests(
        // On a node, the address is the same for all clusters.
        workspace.usesDatabase() && connection.node() == null
            ? Stores.installation(workspace)
            : new FileStore(StateFolder.of(workspace)),
        Objects.requireNonNullElse(workspace.settings().text(SettingKeys.ENDPOINT), "this node"));
  }

  /** Notes which of the declared guests exist. */
  public void note(DesiredState guests, Inventory inventory) {
    if (connection.hasApi()) {
      seen().note(fingerprint, guests, inventory);
    }
  }

  /** Allows the manifests on this cluster without a rebuild, or without the rest of one. */
  public void accept() {
    List<String> former = former();
    change(old -> new Stored(old.replaced, both(old.accepted, former), false));
  }

  /**
   * @param lost the fingerprint of the cluster to rebuild; null if unknown
   */
  public void beginRebuild(@Nullable String lost) {
    List<String> former = former();
    change(old ->
        new Stored(
            both(old.replaced, lost == null ? List.of() : List.of(lost)),
            both(old.accepted, former),
            true));
  }

  public void endRebuild() {
    change(old -> new Stored(old.replaced, old.accepted, false));
  }

  public boolean rebuilding() {
    return stored().rebuilding;
  }

  /** Returns why the manifests can't be applied, and what to do; nothing if they can. */
  public List<String> problem() {
    if (rebuilding()) {
      return List.of(
          "this cluster is only partly rebuilt. To continue: " + workspace.command("rebuild"),
          "To give up the rebuild: " + workspace.command("cluster accept"));
    }
    return former().isEmpty()
        ? List.of()
        : List.of(
            "this is a new or another cluster, so an apply would create missing guests empty. To bring them back with their data: "
                + workspace.command("rebuild"),
            recorded().isEmpty()
                ? "A cluster with another certificate authority had these guests at the same address."
                : IdentityFile.PATH
                    + " doesn't name its certificate authority, "
                    + fingerprint
                    + ".",
            "If the manifests are meant for this cluster as it is: "
                + workspace.command("cluster accept"));
  }

  /**
   * A person can still prepare the nodes and restore single guests, and a power cut can't wait.
   *
   * @throws PivmException if the request has to wait for a rebuild
   */
  public void check(Request request, Actor actor) {
    boolean unattended = actor instanceof Actor.Timer || actor instanceof Actor.Commit;
    boolean waits =
        request instanceof Request.Reconcile apply
            ? unattended || !Set.of(ResourceKinds.NETWORK).containsAll(apply.resources())
            : request instanceof Request.Undo
                || (unattended
                    && !(request instanceof Request.ShutDownCluster)
                    && !(request instanceof Request.StartCluster));
    List<String> lines = new ArrayList<>(waits ? problem() : List.of());
    if (waits
        && lines.isEmpty()
        && SavedLogin.namesCluster(workspace.settings())
        && recorded().isEmpty()
        && FileStores.all(StateFolder.of(workspace)).size() > 1) {
      lines.add(
          "this machine has managed several clusters, and only your login says that these manifests are for "
              + connection.place()
              + ".");
      lines.add("If they are: " + workspace.command("cluster accept"));
    }
    if (!lines.isEmpty()) {
      lines.set(0, "Nothing was changed: " + lines.getFirst());
      throw new PivmException(ExitCode.BLOCKED, lines, null);
    }
  }
}
