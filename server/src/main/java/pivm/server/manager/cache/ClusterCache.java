package pivm.server.manager.cache;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.StampedLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.ConnectionQuery;
import pivm.engine.answers.DriftHistory;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.connect.OwnLogin;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.HealthLimits;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.NodeConditions;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.observe.EarlierObservation;
import pivm.engine.orders.ClusterRecords;
import pivm.engine.orders.Manager;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Rail;
import pivm.engine.report.DateText;
import pivm.engine.report.plan.PlanReport;
import pivm.engine.request.Request;
import pivm.gitops.agent.AgentState;
import pivm.gitops.fleet.Fleet;
import pivm.gitops.status.NextChanges;
import pivm.gitops.status.ScheduledChanges;
import pivm.proxmox.TimeSource;
import pivm.server.manager.ManagerFactory;
import pivm.server.service.ChangeCounter;
import pivm.server.service.PastMoment;
import pivm.server.service.ServiceUnavailable;

/**
 * Caches the latest readings of the cluster, in particular the plan for all declarations. All pages
 * share the cache, so the number of open pages doesn't affect the load on the cluster.
 */
public final class ClusterCache {
  public static final Duration FRESH = Duration.ofSeconds(20);

  /** This interval is longer because each reading also queries the images' download sources. */
  private static final Duration FRESH_VIEW = Duration.ofMinutes(1);

  /** The maximum age of the data when a user is waiting for an immediate reply. */
  public static final Duration AT_ONCE = Duration.ofSeconds(2);

  /** The maximum age of data that is expensive to read because it needs one request per guest. */
  public static final Duration SLOWLY = Duration.ofMinutes(10);

  /**
   * While the cluster is being reread, pages show the last observation, provided that it isn't
   * older than this.
   */
  private static final Duration USABLE = Duration.ofMinutes(5);

  /** How long a page waits for a new reading before it shows the previous one. */
  private static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(5);

  /**
   * How long a page waits for data from a large cluster. The limit leaves enough time to build the
   * page within one second.
   */
  private static final Duration SOON = Duration.ofMillis(400);

  /**
   * If the cluster has more guests than this, PIVM only rereads the guests that seem to have
   * changed, because reading all of them takes seconds.
   */
  private static final int MANY = 1000;

  /** The readings of an open page never get this old, unless they fail. */
  static final Duration RECENT = SLOWLY.multipliedBy(2);

  private static final int MOST = 300;

  /**
   * Each plan holds a whole observation of the cluster, and clients can request any number of
   * different plans.
   */
  private static final int MOST_PLANS = 20;

  /** As with {@code pivm apply}, networks are only changed when explicitly requested. */
  public static final Request.Reconcile ALL = Request.Reconcile.usual();

  private final ManagerFactory managers;
  private final TimeSource time;
  private final ChangeCounter changes;
  private final ClusterProbe pulse;
  private final @Nullable Sharing sharing;
  private volatile Runnable unloaded = () -> {};
  private final StampedLock inProgress = new StampedLock();
  private final Map<Object, CachedReading<?>> readings = new ConcurrentHashMap<>();

  /** The manifests used for the last plan. They are only reread if they have changed. */
  private volatile @Nullable DeclaredResources declared;

  private volatile String simulatorPassword = "";

  private final Map<String, Map<String, Long>> reserves = new ConcurrentHashMap<>();

  /** The guests affected by recent runs, each with the time at which its run ended. */
  private final Map<Integer, Instant> touched = new ConcurrentHashMap<>();

  /**
   * An observation of the cluster with its plan.
   *
   * @param commit the commit whose manifests were used; empty if the cluster follows no repository
   * @param place the cluster's address
   * @param next the changes to be made next
   * @param fullObservation the last observation that read every guest; later observations only read
   *     what has changed since then
   */
  public record View(
      PreparedPlan prepared,
      PlanReport report,
      ClusterRecords records,
      DateText dates,
      String commit,
      String place,
      NextChanges next,
      FullObservation fullObservation,
      HealthLimits limits,
      boolean growsFileSystems,
      boolean hasRoot,
      DeclaredResources declared) {

    public PlanningResult planned() {
      return prepared.planned();
    }

    public boolean isLarge() {
      return planned().inventory().guests().size() >= MANY;
    }

    boolean mayLackRights() {
      return !planned().inventory().rights().everything()
          && ((!planned().plan().obstacles().isEmpty() && !isLarge())
              || planned().reviewed().verdicts().stream()
                  .anyMatch(one ->
                      one.isBlocked()
                          && (one.rail() == Rail.RIGHTS || one.rail() == Rail.FILE_RIGHTS)));
    }

    public ScheduledChanges scheduled() {
      return records.ask(ScheduledChanges.of(planned(), dates));
    }

    /** Counts the changes that a user may approve. */
    public int answerable(AccessRights rights) {
      return NextChanges.count(next.answerable(new Visibility(rights)));
    }

    /** Returns the view of a plan that was made from other manifests. */
    public View of(PreparedPlan other) {
      NextChanges all = NextChanges.whole(other.planned(), other.planned().report());
      return new View(
          other,
          all.report(),
          records,
          dates,
          commit,
          place,
          all,
          fullObservation,
          limits,
          growsFileSystems,
          hasRoot,
          declared);
    }
  }

  /** Reads some data from the cluster. */
  public interface Reading<T> {
    T read(Manager manager) throws InterruptedException;
  }

  /** The key of a reading that takes thousands of calls. It outlasts changes, so show its age. */
  public record Costly(String name) {}

  /** What differs if several managers share the cluster. */
  public record Sharing(Fleet fleet, CacheLimit limit) {}

  public ClusterCache(ManagerFactory managers, TimeSource time, ChangeCounter changes) {
    this(managers, time, changes, null);
  }

  public ClusterCache(
      ManagerFactory managers, TimeSource time, ChangeCounter changes, @Nullable Sharing sharing) {
    this.sharing = sharing;
    this.managers = managers;
    this.time = time;
    this.changes = changes;
    this.pulse = new ClusterProbe(managers, time, this::outdate);
  }

  /**
   * Compares all declarations with the cluster. In a large cluster this takes seconds, so the
   * comparison runs less often: it takes up at most 5% of the time during which pages are open.
   */
  public View view() {
    use();
    pulse.feel();
    CachedReading<View> cached = all();
    View seen = cached.value();
    if (seen == null) {
      return cached.soon(REFRESH_TIMEOUT, this::readAll);
    }
    if (databaseAway() != null || isCurrent(cached, seen, rest(seen))) {
      return seen;
    }
    if (pulse.away() != null || isCurrent(cached, seen, USABLE)) {
      cached.renew(this::readAll);
      return seen;
    }
    // For a large cluster, the page waits only briefly and then shows the last result with its age.
    boolean slow = seen.isLarge() || seen.fullObservation().took().compareTo(REFRESH_TIMEOUT) > 0;
    Duration most = earlier(cached, seen) != null ? SOON : Duration.ZERO;
    return cached.soon(slow ? most : REFRESH_TIMEOUT, this::readAll);
  }

  private static Duration rest(View seen) {
    return seen.fullObservation().rest(FRESH_VIEW, USABLE);
  }

  /** True if all guests were read within the given time and PIVM knows of no changes since then. */
  private boolean isCurrent(CachedReading<View> cached, View seen, Duration fresh) {
    return cached.isFresh(fresh)
        && isWithin(seen, fresh)
        && seen.commit().equals(commit(seen.records()));
  }

  private boolean isWithin(View seen, Duration fresh) {
    return time.now()
        .isBefore(seen.fullObservation().began().plus(seen.fullObservation().took()).plus(fresh));
  }

  /** True if the cluster is known to be unreachable. */
  public boolean isAway() {
    return awaySince() != null;
  }

  /** Returns the start of the cluster's outage; null if none is known. */
  public @Nullable Instant awaySince() {
    if (!isAtHand()) {
      return null;
    }
    pulse.feel();
    ClusterProbe.ClusterOutage outage = pulse.away();
    return outage == null ? null : outage.since();
  }

  /** Returns when the data in {@link #view} was read, or null if the data is up to date. */
  public @Nullable PastMoment asOf() {
    CachedReading<View> cached = all();
    View seen = cached.value();
    ClusterProbe.ClusterOutage outage = pulse.away();
    if (seen == null) {
      return null;
    }
    if (outage == null && databaseAway() == null && isCurrent(cached, seen, USABLE)) {
      return null;
    }
    Instant at = seen.dates().now();
    return outage == null
        ? new PastMoment(at, null, "", databaseAway())
        : new PastMoment(at, outage.since(), outage.why(), databaseAway());
  }

  /** Returns an observation that may be some minutes old, for clients that poll. */
  public View calmly() {
    use();
    return all().now(SLOWLY, this::readAll);
  }

  /**
   * @param account whose login backs the plan; null for none
   */
  record PlanKey(Request request, @Nullable String account) {}

  /**
   * Plans with the privileges of PIVM's token and of a user's login, as that user's run would. All
   * users share the plan of everything, unless the token's privileges may be in its way.
   *
   * @param login null to plan with the token alone
   */
  public View plan(Request request, @Nullable OwnLogin login) {
    if (request.equals(ALL)) {
      View shared = view();
      if (login == null || isAway() || !shared.mayLackRights()) {
        return shared;
      }
    }
    return keep(
        new PlanKey(request, login == null ? null : login.account()),
        FRESH,
        () -> planned(request, login, null, null));
  }

  /** Like {@link #plan}, but never returns a plan of manifests that have been edited since. */
  public View planToAnswer(Request request, @Nullable OwnLogin login) {
    View seen = plan(request, login);
    boolean same =
        new CachedReading<Boolean>(time)
            .now(
                Duration.ZERO, () -> read(manager -> manager.declared().isSameAs(seen.declared())));
    if (same) {
      return seen;
    }
    forget();
    if (request.equals(ALL)) {
      all().now(FRESH, this::readAll);
    }
    return plan(request, login);
  }

  /**
   * Returns the cached value if it is recent enough; otherwise reads it now.
   *
   * @param key identifies the reading
   * @throws Unavailable if the cluster can't be reached
   */
  public <T> T get(Object key, Duration fresh, Reading<T> reading) {
    pulse.feel();
    ClusterProbe.ClusterOutage outage = pulse.away();
    if (outage != null && !get(key).isFresh(fresh)) {
      throw outage.unavailable();
    }
    T last = this.<T>get(key).value();
    if (last != null && databaseAway() != null) {
      return last;
    }
    return keep(key, fresh, () -> read(reading));
  }

  /** Reads now, without the cache. */
  public <T> T read(Reading<T> reading) throws InterruptedException {
    requireDatabase();
    long stamp = inProgress.readLockInterruptibly();
    try (Manager manager = managers.open(new Actor.Timer("page"))) {
      simulatorPassword = manager.ask(ConnectionQuery.SIMULATORS_PASSWORD);
      return reading.read(manager);
    } finally {
      inProgress.unlockRead(stamp);
    }
  }

  /** Caches a value that can be read without a new observation of the cluster. */
  public <T> T keep(Object key, Duration fresh, CachedReading.Source<T> source) {
    if (readings.size() > MOST) {
      readings.keySet().removeIf(one -> !one.equals(ALL));
    }
    if (readings.keySet().stream().filter(PlanKey.class::isInstance).count() >= MOST_PLANS) {
      readings.keySet().removeIf(PlanKey.class::isInstance);
    }
    CachedReading<T> cached = get(key);
    return cached.now(fresh, source);
  }

  /**
   * Returns the current value; null if there is none yet. An outdated value is refreshed in the
   * background, after which open pages are updated.
   */
  public <T> @Nullable T getAndRefresh(Object key, Duration fresh, Reading<T> reading) {
    CachedReading<T> cached = get(key);
    if (!cached.isFresh(fresh)) {
      var _ = cached.renew(() -> read(reading)).end().thenRun(changes::note);
    }
    return cached.value();
  }

  /**
   * Like {@link #getAndRefresh}, but waits briefly if there is no value yet. A large cluster's page
   * may have waited for the observation already, and starts nothing that would slow that down.
   */
  public <T> @Nullable T shortly(Object key, Duration fresh, Reading<T> reading) {
    View seen = all().value();
    boolean large = seen != null && seen.isLarge();
    if (large && all().isReading() && asOf() != null) {
      return this.<T>get(key).value();
    }
    T known = getAndRefresh(key, fresh, reading);
    if (known != null || databaseAway() != null) {
      return known;
    }
    return this.<T>get(key).awaited(large ? SOON.dividedBy(2) : AT_ONCE);
  }

  /** Returns a cached value that rarely changes; only the first caller has to wait. */
  public <T> T lasting(Object key, Reading<T> reading) {
    T known = getAndRefresh(key, SLOWLY, reading);
    return known != null ? known : get(key, SLOWLY, reading);
  }

  /** Returns the password of a simulated cluster; empty for a real one, and before any reading. */
  public String simulatorPassword() {
    return simulatorPassword;
  }

  @SuppressWarnings("unchecked") // each key always has the same type of reading
  private <T> CachedReading<T> get(Object key) {
    return (CachedReading<T>) readings.computeIfAbsent(key, _ -> new CachedReading<T>(time));
  }

  private CachedReading<View> all() {
    return get(ALL);
  }

  /** Reads and plans all declarations, and updates open pages if the result has changed. */
  private View readAll() throws InterruptedException {
    if (sharing == null || pulse.away() != null) {
      return compare();
    }
    try {
      return sharing.limit().read(this::compare);
    } finally {
      if (!isAtHand()) {
        unload();
      }
    }
  }

  private View compare() throws InterruptedException {
    CachedReading<View> cached = all();
    View before = cached.value();
    boolean old = !cached.isFresh(USABLE);
    View view = planned(ALL, null, before, before == null ? null : earlier(cached, before));
    if (before != null
        && (old
            || !before.commit().equals(view.commit())
            || !before.report().id().equals(view.report().id())
            || !before.next().declines().equals(view.next().declines()))) {
      changes.note();
    }
    return view;
  }

  /**
   * Returns the last observation if it can be updated incrementally, or null if all guests must be
   * read again.
   */
  private @Nullable EarlierObservation earlier(CachedReading<View> cached, View before) {
    Inventory inventory = before.planned().inventory();
    boolean changed = !isCurrent(cached, before, USABLE);
    if (!before.isLarge() || !isWithin(before, changed ? USABLE : rest(before))) {
      return null;
    }
    Instant began = before.dates().now();
    // Guests that differed from git are read again, because they may have just been reset.
    SortedSet<Integer> guests = NextChanges.guests(before.planned().request().plan());
    touched.forEach((vmid, at) -> {
      if (!at.isBefore(began)) {
        guests.add(vmid);
      }
    });
    return new EarlierObservation(inventory, Duration.between(began, time.now()), guests);
  }

  private View planned(
      Request request,
      @Nullable OwnLogin login,
      @Nullable View before,
      @Nullable EarlierObservation earlier)
      throws InterruptedException {
    Instant now = time.now();
    requireDatabase();
    // The request is reviewed on behalf of the user, just as it will be when it is applied.
    Actor actor = request.equals(ALL) ? new Actor.Timer("page") : new Actor.Human("page");
    // Opening a manager selects the manifests. If the commit were read after that, a view of the
    // old manifests could pass for one of a commit that the agent has just applied.
    View last = all().value();
    String commit = commit(last == null ? read(manager -> manager.records()) : last.records());
    try (Manager manager = managers.backedBy(login).open(actor)) {
      DeclaredResources known = declared;
      if (known != null) {
        manager.declared().startFrom(known);
      }
      ClusterRecords records = manager.records();
      ConnectionQuery.Facts route = manager.ask(new ConnectionQuery());

      PreparedPlan prepared = earlier == null ? manager.plan(request) : manager.plan(ALL, earlier);
      PlanningResult planned = prepared.planned();
      declared = manager.declared();
      if (request.equals(ALL) && login == null) {
        manager.ask(new DriftHistory.Of(planned, DriftHistory.Authors.OF_NEW_FIELDS));
      }
      PlanReport report = planned.report();
      NextChanges next =
          request.equals(ALL)
              ? manager.ask(NextChanges.of(planned, report, Set.of()))
              : NextChanges.whole(planned, report);
      var dates = new DateText(ZoneId.systemDefault(), now, false);
      return new View(
          prepared,
          report,
          sharing == null
              ? records
              : records.lastKnownWhile(() -> databaseAway() != null, ClusterCache::withoutDatabase),
          dates,
          commit,
          route.place(),
          next,
          earlier == null || before == null
              ? new FullObservation(now, Duration.between(now, time.now()))
              : before.fullObservation(),
          manager.workspace().settings().healthLimits(),
          manager.workspace().settings().flag(SettingKeys.GROW_FILESYSTEMS),
          route.hasRoot(),
          manager.declared());
    }
  }

  private static String commit(ClusterRecords records) {
    return Objects.requireNonNullElse(records.ask(AgentState.stored()).applied(), "");
  }

  /**
   * Returns the last observation regardless of its age, or null if there is none yet. The
   * observation is refreshed in the background.
   */
  public @Nullable View last() {
    pulse.feel();
    CachedReading<View> cached = all();
    if (!cached.isFresh(FRESH_VIEW)) {
      cached.renew(this::readAll);
    }
    return cached.value();
  }

  /** Returns the last observation without starting another; null if there is none yet. */
  @Nullable View known() {
    return all().value();
  }

  /** Refreshes the observation if it is old, so that open pages show manual changes. */
  public void keepUp() {
    pulse.feel();
    CachedReading<View> cached = all();
    View seen = cached.value();
    if (seen != null && !isCurrent(cached, seen, USABLE)) {
      cached.renew(this::readAll);
    }
  }

  /** Starts the first observation. Callers block until it has finished. */
  public void begin() {
    pulse.feel();
    all().renew(this::readAll);
  }

  /** Waits briefly for the readings in progress, because they write to the store and the mirror. */
  public void close() {
    if (sharing != null) {
      sharing.limit().remove(this);
    }
    try {
      all().awaited(REFRESH_TIMEOUT);
    } catch (RuntimeException unread) {
      // The reading has ended, and nobody needs its result any more.
    }
    try {
      if (inProgress.tryWriteLock(REFRESH_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS) != 0) {
        inProgress.tryUnlockWrite();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** False if a reading is missing, or wasn't renewed because nobody asked or it keeps failing. */
  public boolean isRecent(Object key) {
    return get(key).isFresh(RECENT);
  }

  private record Derived(Instant observed, Object basis) {}

  /**
   * Like {@link #keep}, for a value that refers to an observation. Those of earlier observations
   * go, since each would keep a whole inventory in memory.
   */
  public <T> T derived(View view, Object basis, Duration fresh, CachedReading.Source<T> source) {
    Instant observed = view.dates().now();
    readings
        .keySet()
        .removeIf(key -> key instanceof Derived old && old.observed.isBefore(observed));
    return keep(new Derived(observed, basis), fresh, source);
  }

  /** Like {@link #derived}, but computes the value each time if the cluster is small. */
  public <T> T derivedIfLarge(View view, Object basis, Duration fresh, Supplier<T> source) {
    return view.isLarge() ? derived(view, basis, fresh, source::get) : source.get();
  }

  /** Returns the last known {@link NodeConditions#reserves}, which no run changes. */
  public Map<String, Map<String, Long>> reserves() {
    return Map.copyOf(reserves);
  }

  /** Keeps what the nodes have reported of their {@link #reserves}. */
  public void noteReserves(NodeConditions read) {
    reserves.putAll(read.reserves());
  }

  /** Discards one reading. */
  public void drop(Object key) {
    readings.remove(key);
  }

  /** Discards the readings after a run. */
  public void forget(Collection<Integer> guests) {
    Instant now = time.now();
    touched.values().removeIf(at -> at.isBefore(now.minus(SLOWLY)));
    guests.forEach(vmid -> touched.put(vmid, now));
    forget();
  }

  /**
   * Discards the readings after a change, except the {@link Costly} ones, and what is {@link
   * #derived} from an observation that pages still show.
   */
  public void forget() {
    CachedReading<View> old = all();
    readings.keySet().removeIf(key -> !(key instanceof Costly || key instanceof Derived));
    readings.put(ALL, old.outdated());
    changes.note();
  }

  /** Marks the data as outdated, because the cluster or one of its nodes went down or came back. */
  private void outdate() {
    readings.computeIfPresent(ALL, (_, old) -> old.outdated());
    changes.note();
  }

  /**
   * Returns the time of the last answer of the managers' database if it is away; otherwise null.
   */
  public @Nullable Instant databaseAway() {
    return sharing == null ? null : sharing.fleet().awaySince();
  }

  /**
   * @throws ServiceUnavailable at once if the database is away
   */
  public void requireDatabase() {
    if (databaseAway() != null) {
      throw withoutDatabase();
    }
  }

  /** False if reading this cluster would displace another one from memory. */
  public boolean isAtHand() {
    return sharing == null || sharing.limit().offer(this);
  }

  private void use() {
    if (sharing != null) {
      sharing.limit().use(this);
    }
  }

  /**
   * @param action drops what was derived from the observation
   */
  void onUnload(Runnable action) {
    unloaded = action;
  }

  void unload() {
    readings.clear();
    declared = null;
    unloaded.run();
  }

  /** Names no address, since any user may read it. */
  public static ServiceUnavailable withoutDatabase() {
    return new ServiceUnavailable(
        "This needs PIVM's database, which can't be used at the moment. For the reason, run pivm managers, or read the manager's log.");
  }
}
