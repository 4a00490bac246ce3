package pivm.engine.plan.books;

import java.io.UncheckedIOException;
import java.time.ZoneId;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.connect.SshNodes;
import pivm.engine.manifests.Checkout;
import pivm.engine.model.identity.GuestIdentity;
import pivm.engine.model.identity.SameGuest;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.observe.Observer;
import pivm.engine.plan.books.StoredHolds.Copy;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Hold;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.store.MachineName;
import pivm.engine.store.Store;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;

/**
 * A cluster's holds, its refusals, its emergency stop, and the repository that it follows.
 *
 * <p>Reading never changes the cluster, and fails if a record is damaged or the API is away. A
 * change only fails if this machine can't store it; its {@link Reach} says whom it has missed.
 */
public final class ClusterBooks {
  private final Store store;
  private final StoredHolds own;
  private final ClusterZone zone;
  private final @Nullable Pools pools;
  private final @Nullable Observer observer;
  private final @Nullable SshNodes ssh;
  private final Consumer<String> remarks;
  private final TimeSource time = TimeSource.system();
  private final Set<String> remarked = ConcurrentHashMap.newKeySet();

  private ClusterBooks(
      Store store,
      String place,
      @Nullable Pools pools,
      @Nullable Observer observer,
      @Nullable SshNodes ssh,
      Consumer<String> remarks) {
    this.store = store;
    this.own = new StoredHolds(store, place);
    this.pools = pools;
    this.zone = new ClusterZone(pools == null ? null : pools.proxmox(), store);
    this.observer = observer;
    this.ssh = ssh;
    this.remarks = remarks;
  }

  /**
   * @param checkout null for the manifests of a followed repository
   * @param remarks gets a line for each place that was missed
   */
  public static ClusterBooks of(
      ClusterConnection connection,
      Store store,
      @Nullable Checkout checkout,
      Consumer<String> remarks) {
    return new ClusterBooks(
        store,
        checkout == null ? "" : MachineName.get() + " " + checkout.name(),
        connection.hasApi()
            ? new Pools(
                connection.proxmox(), connection::pools, "root@pam".equals(connection.user()))
            : null,
        connection.hasApi() ? connection.observer() : null,
        connection.ssh(),
        remarks);
  }

  /** Returns this machine's copy, for work that can't wait for the cluster. */
  public static ClusterBooks offline(Store store) {
    return new ClusterBooks(store, "", null, null, null, _ -> {});
  }

  /** See {@link ClusterZone}. */
  public ZoneId zone() {
    return zone.get();
  }

  /** Returns the holds, including those that have expired or whose entries have changed. */
  public SortedMap<Integer, Hold> holds() {
    return visit().read(true).holds(time.now());
  }

  /** Like {@link #holds()}, but sends no request if a fresh inventory shows that there are none. */
  public SortedMap<Integer, Hold> holds(Inventory seen) {
    return visit().read(hasHolds(seen)).holds(time.now());
  }

  /** Returns the holds for a shutdown on battery, which a damaged pool must not delay. */
  public SortedMap<Integer, Hold> holdsOrCopy() {
    try {
      return visit().read(true).holds(time.now());
    } catch (ProxmoxException | PivmException unread) {
      return offline(store).holds();
    }
  }

  private static boolean hasHolds(Inventory seen) {
    return seen.cluster().pools().stream().anyMatch(HoldPools::isOwn);
  }

  /** Puts a guest on hold, replacing any earlier hold. */
  public Reach hold(Hold hold) {
    return hold(List.of(hold));
  }

  public Reach hold(Collection<Hold> holds) {
    BooksVisit visit = visit();
    var byGuest = new TreeMap<Integer, Hold>();
    Map<Integer, ObservedGuest> guests = guests(holds);
    holds.forEach(hold ->
        byGuest.put(
            hold.vmid(),
            guests.containsKey(hold.vmid())
                ? hold.on(GuestIdentity.of(guests.get(hold.vmid()), hold.since()).masked())
                : hold));
    if (!holds.isEmpty()) {
      visit.write(byGuest.keySet(), byGuest, _ -> true);
    }
    Reach reach = visit.reach();
    if (holds.stream().anyMatch(hold -> hold.cause() != Hold.Cause.UNFINISHED)) {
      warn(reach.warning("the hold"));
    }
    return reach;
  }

  /** Leaves out the guests of unfinished actions, whose holds must outlast a destruction. */
  private Map<Integer, ObservedGuest> guests(Collection<Hold> holds) {
    SortedSet<Integer> vmids =
        holds.stream()
            .filter(hold -> hold.cause() != Hold.Cause.UNFINISHED)
            .map(Hold::vmid)
            .collect(Collectors.toCollection(TreeSet::new));
    if (observer == null || vmids.isEmpty()) {
      return Map.of();
    }
    try {
      var guests = new TreeMap<>(observer.observe(vmids).guests());
      guests.keySet().retainAll(vmids);
      guests.values().removeIf(guest -> !SameGuest.showsMarks(guest));
      return Collections.unmodifiableMap(guests);
    } catch (ProxmoxException away) {
      // The holds then bind whichever guests have their VMIDs.
      return Map.of();
    }
  }

  /**
   * The result of a release.
   *
   * @param found the guests that had a hold
   * @param stillHeld those whose hold is still in the cluster
   */
  public record Release(SortedSet<Integer> found, Set<Integer> stillHeld, Reach reach) {
    /** Says no more about a guest than is known. */
    public String sentence(int vmid, String name) {
      if (stillHeld.contains(vmid)) {
        return name + " is still held in the cluster.";
      }
      if (found.contains(vmid)) {
        return name + (reach.isComplete() ? " is released." : " is released on this machine.");
      }
      return name
          + (reach.isComplete() ? " was not held." : " has no hold that this machine can see.");
    }
  }

  public Release release(int vmid) {
    return releaseIf(hold -> hold.vmid() == vmid);
  }

  public Release releaseIf(Predicate<Hold> which) {
    BooksVisit visit = visit();
    BooksReading reading;
    try {
      reading = visit.read(true);
    } catch (ProxmoxException away) {
      // The release is sent later.
      reading = new BooksVisit(own, null).read(false);
    }
    SortedMap<Integer, Hold> holds = reading.holds(time.now());
    var found = new TreeSet<Integer>();
    holds.values().stream().filter(which).forEach(hold -> found.add(hold.vmid()));
    // What was released in one place may be left in another.
    var keys = new TreeSet<>(found);
    reading
        .everywhere()
        .filter(hold -> !holds.containsKey(hold.vmid()) && which.test(hold))
        .forEach(hold -> keys.add(hold.vmid()));
    Set<Hold> known = reading.everywhere().collect(Collectors.toSet());
    visit.write(keys, Map.of(), known::contains);
    Reach reach = visit.reach();
    Set<Integer> inCluster = keys.stream().filter(reading::isInCluster).collect(Collectors.toSet());
    found.addAll(inCluster);
    if (!inCluster.isEmpty()) {
      warn(reach.warning("the release"));
    }
    return new Release(found, reach.isComplete() ? Set.of() : inCluster, reach);
  }

  /** Tells whoever asked for a change whom it has missed, unless that has been said. */
  public void explain(Reach reach, String change) {
    warn(reach.warning(change));
  }

  /**
   * Before a run: sends the changes that the cluster lacks.
   *
   * @param ended this machine's holds that no longer bind others, since their entries have changed
   */
  public void share(ReviewRequest review, Set<Hold> ended) {
    Set<Hold> inForce =
        review.holds().values().stream()
            .filter(hold -> review.activeHold(hold.vmid()) != null)
            .collect(Collectors.toSet());
    try {
      SortedMap<Integer, Copy> turning = own.read();
      turning
          .values()
          .removeIf(copy ->
              copy.hold() == null || !(copy.lapsed() ? inForce : ended).contains(copy.hold()));
      own.change(
          turning.keySet(),
          (vmid, copy) ->
              copy.equals(turning.get(vmid))
                  ? new Copy(copy.hold(), !copy.lapsed(), copy.agreed())
                  : copy);
      BooksVisit visit = visit();
      visit.share(visit.read(hasHolds(review.inventory())), inForce::contains);
    } catch (UncheckedIOException | ProxmoxException away) {
      // The next run tries again.
    }
    if (review.actor() instanceof Actor.Commit) {
      source().share();
    }
  }

  /** True if this machine has a change of a hold that it has yet to send. */
  public boolean hasUnsentHolds() {
    return own.read().values().stream().anyMatch(copy -> copy.shared().isChanged());
  }

  /** Returns the changes that people have refused, on any machine. */
  public List<Answer> refusals() {
    return refusals(true);
  }

  /** Like {@link #refusals()}, but sends no request if a fresh inventory shows none. */
  public List<Answer> refusals(Inventory seen) {
    return refusals(seen.cluster().pools().stream().anyMatch(RefusalPools.KIND::has));
  }

  private List<Answer> refusals(boolean expectsPools) {
    var answers = new AnswerStore(store);
    // This comes first, or a refusal that was given in between would look withdrawn.
    Set<String> agreed = answers.agreed();
    if (pools == null || (!expectsPools && agreed.isEmpty())) {
      return answers.refusals();
    }
    var cluster = new MarkerPools<>(pools, RefusalPools.KIND);
    List<Answer> added = cluster.all().stream().filter(one -> !agreed.contains(one.key())).toList();
    var gone = new HashSet<>(agreed.isEmpty() || cluster.isComplete() ? agreed : Set.of());
    cluster.all().forEach(one -> gone.remove(one.key()));
    try {
      answers.agree(added, gone);
      return answers.refusals();
    } catch (UncheckedIOException readOnly) {
      return Stream.concat(answers.refusals().stream(), added.stream()).toList();
    }
  }

  /** Sends the refusals that were given or ended here. What fails is sent with the next call. */
  public Reach shareRefusals() {
    var answers = new AnswerStore(store);
    Set<String> agreed = answers.agreed();
    List<Answer> here = answers.refusals();
    List<Answer> added =
        here.stream()
            .filter(one -> !one.question().changes().isEmpty() && !agreed.contains(one.key()))
            .toList();
    var gone = new HashSet<>(agreed);
    here.forEach(one -> gone.remove(one.key()));
    if (added.isEmpty() && gone.isEmpty()) {
      return Reach.ALL;
    }
    try {
      MarkerPools<Answer> cluster =
          pools == null ? null : new MarkerPools<>(pools, RefusalPools.KIND);
      if (cluster == null || !cluster.isComplete()) {
        return new Reach(cluster == null ? BooksVisit.NO_CONNECTION : Pools.RIGHTS);
      }
      cluster.add(added);
      answers.agree(added, Set.of());
      cluster.remove(one -> gone.contains(one.key()));
      answers.agree(List.of(), gone);
      return Reach.ALL;
    } catch (ProxmoxException | PivmException | UncheckedIOException failed) {
      return new Reach(Pools.reason(failed));
    }
  }

  /** Reads the emergency stop, and so brings the store's {@code AssistantPolicy} up to date. */
  public boolean assistantsStopped() {
    return visit().read(true).assistantsStopped();
  }

  /** Like {@link #assistantsStopped}, but also passes on what only a copy has. */
  public boolean shareEmergencyStop() {
    BooksVisit visit = visit();
    BooksReading reading = visit.read(true);
    visit.share(reading, _ -> false);
    return reading.assistantsStopped();
  }

  /** Turns the emergency stop on or off. */
  public Reach stopAssistants(boolean stopped) {
    BooksVisit visit = visit();
    visit.write(
        Set.of(HoldForm.ASSISTANTS),
        stopped ? Map.of(HoldForm.ASSISTANTS, HoldForm.STOP) : Map.of(),
        _ -> true);
    return visit.reach();
  }

  /** Returns the record of the repository that the cluster follows. */
  public SourceRecord source() {
    return new SourceRecord(store, pools, ssh);
  }

  /** Returns the record of what runs have set. */
  public AppliedRecord applied() {
    return new AppliedRecord(store, pools, observer, this::remark);
  }

  /** Returns the record of the values that guests keep until they restart. */
  public StartRecord starts() {
    return new StartRecord(pools, observer, time, this::remark);
  }

  private BooksVisit visit() {
    return new BooksVisit(own, pools);
  }

  private void warn(Optional<String> warning) {
    warning.ifPresent(text -> remark("warning: " + text));
  }

  private void remark(String line) {
    if (remarked.add(line)) {
      remarks.accept(line);
    }
  }
}
