package pivm.engine.kinds.collection;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.UnreadPart;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.json.Json;
import pivm.proxmox.schema.ApiHistory;

/**
 * A cached view of the cluster's collections. It only reads what is asked for, and gives the same
 * answer each time. Its methods throw a {@link ProxmoxException} if a call fails.
 */
public interface ObjectReader {
  /** See {@link #trusted}. */
  String CLUSTER_AUTHORITY = "the cluster's authority";

  /** Returns the answer to a call that only reads. */
  Json call(ApiCall call);

  /** Variant for a read that Proxmox only allows root@pam. It uses a root shell if there is one. */
  default Json callAsRoot(ApiCall call) {
    return call(call);
  }

  /**
   * Returns the answer with the members beside its data, which a command on a node doesn't show.
   */
  Proxmox.Response response(ApiCall call);

  /**
   * Reads a part of a guest, such as {@code /config}, wherever the guest is by now.
   *
   * @return an empty value if it was destroyed since it was listed
   */
  Json ofGuest(ObservedGuest guest, String part);

  /** Reads several things, perhaps at the same time. */
  <T, R> List<R> each(List<T> items, Function<T, R> read);

  /** Like {@link #each}, for reads that each wait for a login and a script. */
  <T, R> List<R> eachSlow(List<T> items, Function<T, R> read);

  Inventory inventory();

  NodeSystems systems();

  /**
   * The requirements of PIVM's own connection for a certificate: one of its pinned fingerprints, or
   * else its host names. With {@link #CLUSTER_AUTHORITY}, the node that answers may also return to
   * its own certificate.
   */
  default Set<String> trusted() {
    return Set.of();
  }

  /** The user or token that a plan is made with; empty if unknown. */
  default String identity() {
    return "";
  }

  /** Returns all collections. */
  List<ClusterCollection> rows();

  /** Returns the objects of all owners. */
  default FoundObjects objects(ClusterCollection row) {
    if (row.scope() instanceof ObjectScope.WholeCluster) {
      return new FoundObjects(objects(row, ""), new TreeMap<>());
    }
    Set<String> owners =
        row.scope() instanceof ObjectScope.Under(ClusterCollection parent)
            ? objects(parent).objects().keySet()
            : inventory().nodes().keySet();
    var all = new FoundObjects(new TreeMap<>(), new TreeMap<>());
    Function<String, FoundObjects> read = owner -> ofOwner(row, owner);
    List<FoundObjects> parts =
        row.shape().needsShell()
            ? eachSlow(List.copyOf(owners), read)
            : each(List.copyOf(owners), read);
    for (FoundObjects part : parts) {
      all.objects().putAll(part.objects());
      all.unread().putAll(part.unread());
    }
    return all;
  }

  /**
   * Returns the same, but may omit the {@link ClusterCollection#details} of the objects whose ids
   * don't match.
   */
  default FoundObjects briefly(ClusterCollection row, Predicate<String> inFull) {
    return row.details.isEmpty() || !(row.scope() instanceof ObjectScope.WholeCluster)
        ? objects(row)
        : new FoundObjects(read(row, "", inFull), new TreeMap<>());
  }

  /** Returns the normalized fields of all objects by id, without details. Don't modify them. */
  default SortedMap<String, SortedMap<String, String>> values(ClusterCollection row) {
    return briefly(row, _ -> false).values(row);
  }

  /** Returns the objects of one owner, by id. */
  default SortedMap<String, Json.Obj> objects(ClusterCollection row, String owner) {
    return read(row, owner, _ -> true);
  }

  private SortedMap<String, Json.Obj> read(
      ClusterCollection row, String owner, Predicate<String> inFull) {
    String path = row.path(owner);
    var objects = new TreeMap<String, Json.Obj>();
    var listed = List.copyOf(row.shape().list(path, this).entrySet());
    List<Map.Entry<String, Json.Obj>> incomplete = new ArrayList<>();
    for (var one : listed) {
      objects.put(row.id(owner, one.getKey()), one.getValue());
      if (row.shape().isListedBriefly() && inFull.test(one.getKey())) {
        incomplete.add(one);
      }
    }
    each(
            incomplete,
            one ->
                Map.entry(
                    row.id(owner, one.getKey()),
                    row.shape().complete(path, one.getKey(), one.getValue(), this)))
        .forEach(one -> objects.put(one.getKey(), one.getValue()));
    return objects;
  }

  private FoundObjects ofOwner(ClusterCollection row, String owner) {
    var found = new FoundObjects(new TreeMap<>(), new TreeMap<>());
    Subject all =
        Subject.worded(row.asSubject(owner).address(), row.kind().plural() + " of " + owner);
    if (row.scope() instanceof ObjectScope.EachNode && !inventory().online(owner)) {
      found.unread().put(owner, UnreadPart.offline(all, "the node is offline"));
      return found;
    }
    try {
      String gap = row.shape().gap(row.path(owner), this);
      if (gap == null) {
        found.objects().putAll(objects(row, owner));
      } else {
        found.unread().put(owner, new UnreadPart(all, gap));
      }
    } catch (ProxmoxException refused) {
      found.unread().put(owner, new UnreadPart(all, reason(refused)));
    }
    return found;
  }

  /** Returns one object; null if it doesn't exist. */
  default Json.@Nullable Obj object(ClusterCollection row, String id) {
    String owner = row.owner(id);
    if (row.scope() instanceof ObjectScope.Under(ClusterCollection parent)
        && object(parent, owner) == null) {
      return null;
    }
    Json.Obj listed = row.shape().list(row.path(owner), this).get(row.key(id));
    return listed == null ? null : row.shape().complete(row.path(owner), row.key(id), listed, this);
  }

  /** Returns Proxmox's reason for refusing one call, or throws again if every call would fail. */
  static String reason(ProxmoxException refused) {
    refused.rethrowIfGeneral();
    ApiCall call = refused.call();
    if (call != null
        && refused instanceof ProxmoxException.Refused unknown
        && unknown.status() == 501) {
      List<ApiHistory.Feature> later = ApiHistory.of(call);
      if (!later.isEmpty()) {
        return "this needs Proxmox VE " + later.getFirst().since() + " or later";
      }
    }
    return String.valueOf(refused.getMessage()).strip();
  }

  /** Returns the configuration that a guest will next start with. */
  default GuestConfig config(ObservedGuest guest) {
    GuestConfig known = guest.config();
    if (known != null) {
      return known;
    }
    var values = new TreeMap<String, String>();
    ofGuest(guest, "/config")
        .asObject()
        .members()
        .forEach((key, value) -> values.compute(key, (_, _) -> value.asText()));
    return GuestConfig.of(guest.type(), values);
  }
}
