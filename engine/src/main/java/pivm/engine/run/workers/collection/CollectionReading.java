package pivm.engine.run.workers.collection;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.FoundObjects;
import pivm.engine.kinds.collection.NodeSystems;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.observe.ClusterOutline;
import pivm.engine.observe.GuestLookup;
import pivm.engine.observe.Observer;
import pivm.engine.observe.ParallelReads;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/** Reads collections through the API, and sends each call only once. Thread-safe. */
public final class CollectionReading implements ObjectReader {
  private final Proxmox proxmox;
  private final Supplier<Inventory> observation;
  private final Map<ApiCall, Answer> answers = new ConcurrentHashMap<>();
  private final Map<ApiCall, Optional<Json>> ofRoot = new ConcurrentHashMap<>();
  private @Nullable Inventory inventory;
  private final Map<ClusterCollection, SortedMap<String, SortedMap<String, String>>> values =
      new ConcurrentHashMap<>();
  private final Map<ClusterCollection, FoundObjects> found = new ConcurrentHashMap<>();
  private final Set<ClusterCollection> told = ConcurrentHashMap.newKeySet();
  private volatile Map<String, Json> observed = Map.of();
  private volatile Set<String> trusted = Set.of();
  private volatile String identity = "";
  private volatile @Nullable NodeSystems systems;
  private volatile Listener listener = (_, _, _) -> {};

  /** Is told about each collection that was read. */
  public interface Listener {
    /**
     * @param inFull selects the objects whose details were read
     */
    void read(ClusterCollection row, FoundObjects found, Predicate<String> inFull);
  }

  public CollectionReading(Proxmox proxmox, Inventory inventory) {
    this.proxmox = proxmox;
    this.observation = () -> inventory;
  }

  /** Variant for listing collections that don't depend on nodes or guests. */
  public CollectionReading(Proxmox proxmox) {
    this.proxmox = proxmox;
    this.observation =
        () -> {
          throw new IllegalStateException("this reader has no inventory");
        };
  }

  /** Variant that only observes the cluster if a collection depends on it. */
  public CollectionReading(Proxmox proxmox, Observer observer) {
    this.proxmox = proxmox;
    this.observation = () -> observer.outline();
  }

  /** Replaces an inventory's outline with the whole. The nodes and rights must be the same. */
  public synchronized CollectionReading seeing(Inventory completed) {
    inventory = completed;
    return this;
  }

  /** Spares the calls that the inventory was made from. */
  CollectionReading reusing(ClusterOutline outline) {
    observed = outline.answers();
    return this;
  }

  @Override
  public FoundObjects objects(ClusterCollection row) {
    FoundObjects known = kept(found, row, ObjectReader.super::objects);
    listener.read(row, known, _ -> true);
    return new FoundObjects(new TreeMap<>(known.objects()), new TreeMap<>(known.unread()));
  }

  @Override
  public FoundObjects briefly(ClusterCollection row, Predicate<String> inFull) {
    FoundObjects some = ObjectReader.super.briefly(row, inFull);
    if (!found.containsKey(row)
        && (told.add(row) || some.objects().keySet().stream().anyMatch(inFull))) {
      listener.read(row, some, inFull);
    }
    return some;
  }

  public CollectionReading telling(Listener other) {
    listener = other;
    return this;
  }

  @Override
  public SortedMap<String, SortedMap<String, String>> values(ClusterCollection row) {
    return new TreeMap<>(kept(values, row, ObjectReader.super::values));
  }

  /** Holds no lock while it reads, because a row's read may need another's. */
  private static <T> T kept(
      Map<ClusterCollection, T> known, ClusterCollection row, Function<ClusterCollection, T> read) {
    T value = known.get(row);
    if (value == null) {
      value = read.apply(row);
      known.put(row, value);
    }
    return value;
  }

  private final class Answer {
    private Proxmox.@Nullable Response data;
    private @Nullable ProxmoxException failure;

    synchronized Proxmox.Response to(ApiCall call) {
      if (failure != null) {
        throw failure;
      }
      try {
        data = data == null ? proxmox.answer(call) : data;
        return data;
      } catch (ProxmoxException failed) {
        failure = failed;
        throw failed;
      }
    }
  }

  @Override
  public Json call(ApiCall call) {
    Json known = call.isRead() && call.parameters().isEmpty() ? observed.get(call.path()) : null;
    return known == null ? response(call).data() : known;
  }

  @Override
  public Json callAsRoot(ApiCall call) {
    NodeSystems nodes = systems;
    if (nodes == null || inventory().rights().everything()) {
      return call(call);
    }
    List<String> online = inventory().onlineNodes();
    return ofRoot
        .computeIfAbsent(call, _ -> Optional.ofNullable(nodes.asRoot(call, online)))
        .orElseGet(() -> call(call));
  }

  @Override
  public Proxmox.Response response(ApiCall call) {
    if (!call.isRead()) {
      throw new IllegalArgumentException("not a read: " + call.path());
    }
    return answers.computeIfAbsent(call, _ -> new Answer()).to(call);
  }

  @Override
  public Json ofGuest(ObservedGuest guest, String part) {
    return new GuestLookup(proxmox).following(guest, path -> call(ApiCall.get(path + part)));
  }

  @Override
  public <T, R> List<R> each(List<T> items, Function<T, R> read) {
    return ParallelReads.map(items, read);
  }

  @Override
  public <T, R> List<R> eachSlow(List<T> items, Function<T, R> read) {
    return ParallelReads.mapSlow(items, read);
  }

  @Override
  public synchronized Inventory inventory() {
    inventory = inventory == null ? observation.get() : inventory;
    return inventory;
  }

  @Override
  public List<ClusterCollection> rows() {
    return ClusterCollections.ALL;
  }

  public CollectionReading trusting(Set<String> expected) {
    trusted = expected;
    return this;
  }

  @Override
  public Set<String> trusted() {
    return trusted;
  }

  public CollectionReading as(@Nullable String connected) {
    identity = Objects.requireNonNullElse(connected, "");
    return this;
  }

  @Override
  public String identity() {
    return identity;
  }

  /** Lets it read the collections that need a shell. */
  public CollectionReading with(NodeSystems nodes) {
    systems = nodes;
    return this;
  }

  @Override
  public NodeSystems systems() {
    return Objects.requireNonNull(systems, "this reader has no shell");
  }
}
