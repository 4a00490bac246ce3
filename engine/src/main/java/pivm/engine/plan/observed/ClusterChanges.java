package pivm.engine.plan.observed;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.answers.timeline.PrecedingChanges;
import pivm.engine.answers.timeline.Timeline;
import pivm.engine.answers.timeline.TimelineReader;
import pivm.engine.answers.timeline.TimelineRow;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.memory.observed.ObjectKey;
import pivm.engine.memory.observed.ObservedChange;
import pivm.engine.memory.observed.SightingComparison;
import pivm.engine.model.access.AccessState;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.operation.CommitOperation;
import pivm.engine.model.operation.ContainerImageOperation;
import pivm.engine.model.operation.DrainOperation;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.operation.MaintenanceOperation;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.run.activity.ChangeAuthors;
import pivm.engine.run.activity.ClusterActivity;
import pivm.engine.run.activity.LastChange;
import pivm.engine.run.history.DriftLog;
import pivm.engine.store.Store;
import pivm.engine.store.observed.ChangeLog;
import pivm.engine.store.observed.ObservedStore;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;

/** Records what a manager reads of its cluster, and answers what has changed there. */
public final class ClusterChanges {
  /** Up to this many guests, reading everything takes about a second. */
  public static final int FEW_GUESTS = 50;

  private static final Duration FULL_READING = Duration.ofHours(1);

  private final ClusterConnection connection;
  private final Supplier<Store> store;
  private final Readings readings;
  private volatile BooleanSupplier hasRun = () -> false;

  public ClusterChanges(ClusterConnection connection, Supplier<Store> store) {
    this.connection = Readings.through(connection);
    this.store = store;
    this.readings = Readings.of(this.connection);
  }

  /** Records what has been read since the last time. */
  public void record() {
    record(readings, _ -> {});
  }

  private boolean record(Readings from, Consumer<String> unrecorded) {
    Readings.Taken taken = from.take();
    try {
      if (taken == null) {
        return true;
      }
      boolean afterRun = hasRun.getAsBoolean();
      return new ObservedStore(store.get())
          .add(
              taken.sighting(),
              () ->
                  new SightingComparison.Times(
                      taken.began(), taken.ended(), Readings.now(), afterRun),
              new ReadEvidence(connection, store.get(), taken.inventory()));
    } catch (IOException | UncheckedIOException | ProxmoxException | PivmException failed) {
      // The next reading finds the same differences.
      unrecorded.accept(
          "the latest changes of settings: they can't be recorded: " + failed.getMessage());
      return true;
    }
  }

  /**
   * @param started true once the run may have sent a step
   */
  public void beforeRun(BooleanSupplier started) {
    hasRun = started;
  }

  /** Drops what a run has read halfway, and records anything else. */
  public void beforePlan() {
    if (hasRun.getAsBoolean()) {
      readings.clear();
    }
    record();
  }

  public void afterPlan(Inventory planned) {
    readings.firewalls(planned.firewall());
    record();
  }

  /**
   * Reads what a run has rewritten, unless it was verified. Otherwise, the next change to that
   * would pass for the run's.
   */
  public void afterRun(List<Step> unverified) {
    var guests = new TreeSet<Integer>();
    boolean others = false;
    for (Step step : unverified) {
      switch (step.operation()) {
        case Operation.Create _,
            Operation.Clone _,
            Operation.Rollback _,
            Operation.Configure _,
            Operation.Migrate _,
            Operation.MoveDisk _,
            Operation.Resize _,
            Operation.SetPool _,
            Operation.SetHa _,
            Operation.RemoveHa _,
            ContainerImageOperation _ ->
            guests.add(step.operation().vmid());
        case ObjectOperation _,
            FirewallOperation _,
            NetworkOperation _,
            CommitOperation _,
            DrainOperation _,
            MaintenanceOperation _ ->
            others = true;
        default -> {}
      }
    }
    readings.clear();
    if (others && new ObservedStore(store.get()).fullReading() != null) {
      quietly(this::readAll);
    } else if (!guests.isEmpty()) {
      quietly(() -> connection.observer().observe(ObservationRequest.of(guests)));
      record();
    }
    hasRun = () -> false;
  }

  /** Reads and records everything. */
  public Inventory readAll() throws InterruptedException {
    return read(ObservationRequest.everything(), _ -> {});
  }

  private Inventory read(ObservationRequest guests, Consumer<String> unread)
      throws InterruptedException {
    if (!connection.hasApi()) {
      return listed();
    }
    record();
    ClusterConnection fast = Readings.through(connection.forManyReads());
    try (Proxmox _ = fast.proxmox().equals(connection.proxmox()) ? null : fast.proxmox()) {
      var whole = new WholeCluster(fast);
      Instant began = Readings.now();
      String basis =
          fast.observer().files() == null
              ? ""
              : whole.basis(fast.observer().observe(ObservationRequest.of(new TreeSet<>())));
      Inventory seen = whole.read(guests, unread);
      if (!record(Readings.of(fast), unread)) {
        seen = whole.read(guests, unread);
        record(Readings.of(fast), unread);
      }
      if (guests.everyConfig()) {
        quietly(
            () -> new ObservedStore(store.get()).put(new ObservedStore.FullReading(began, basis)));
      }
      return seen;
    }
  }

  private Inventory listed() {
    return connection.observer().observe(ObservationRequest.of(new TreeSet<>()));
  }

  /** Takes the reading that later changes are compared with, if the cluster answers. */
  public void begin() {
    quietly(this::readAll);
  }

  /**
   * Reads everything for a person's command, if that is quick, and the last time is a while ago.
   */
  public void readAllIfCheap() {
    quietly(() -> {
      if (isOld(new ObservedStore(store.get()).fullReading())
          && connection.observer().listed().size() <= FEW_GUESTS) {
        readAll();
      }
    });
  }

  /** Returns an object's changes up to now, newest first. */
  public List<ObservedChange> readAgain(ObjectKey object) {
    return of(object, readAgain(List.of(object)).rights());
  }

  private Inventory readAgain(List<ObjectKey> objects) {
    record();
    Inventory seen =
        connection
            .observer()
            .observe(
                ObservationRequest.of(
                    new TreeSet<>(
                        objects.stream()
                            .filter(ObjectKey::isGuest)
                            .map(ObjectKey::vmid)
                            .toList())));
    quietly(() -> new WholeCluster(connection).read(objects, seen));
    record();
    return seen;
  }

  /**
   * Reads everything if that is due, and looks up the authors of new changes before Proxmox's logs
   * lose them. For timers and the server.
   */
  public void keepCurrent(Inventory seen) {
    quietly(() -> {
      ObservedStore.FullReading last = new ObservedStore(store.get()).fullReading();
      String basis = new WholeCluster(connection).basis(seen);
      if (last == null
          || isOld(last)
          || (basis.isEmpty() ? seen.guests().size() <= FEW_GUESTS : !basis.equals(last.basis()))) {
        Inventory all = readAll();
        if (last != null && !new ChangeLog(store.get()).since(last.at()).changes().isEmpty()) {
          timeline(last.at(), all);
        }
      }
    });
  }

  public void keepCurrent() {
    quietly(() -> keepCurrent(listed()));
  }

  /**
   * Variant for the git agent. On a node it takes the drift timer's place. Elsewhere it may follow
   * hundreds of clusters, so it only continues a record that somebody has begun.
   */
  public void continueRecord(Inventory seen) {
    boolean installed = connection.files() != null && !AccessState.ROOT.equals(connection.user());
    if (installed || new ObservedStore(store.get()).fullReading() != null) {
      keepCurrent(seen);
    }
  }

  private static boolean isOld(ObservedStore.@Nullable FullReading last) {
    return last == null
        || Duration.between(last.at(), Readings.now()).abs().compareTo(FULL_READING) >= 0;
  }

  /** Reads everything, and returns all changes since a time that this connection may see. */
  public Timeline timeline(Instant since) throws InterruptedException {
    return timeline(since, new TreeSet<>());
  }

  /**
   * Variant that lacks the latest changes of other guests, unless Proxmox's logs have them.
   *
   * @param guests empty for all
   */
  public Timeline timeline(Instant since, SortedSet<Integer> guests) throws InterruptedException {
    var unread = new LinkedHashSet<String>();
    ObservationRequest named = ObservationRequest.whole(guests);
    return timeline(since, read(guests.isEmpty() ? named.andOthers() : named, unread::add))
        .withGaps(unread);
  }

  /** Variant that only reads the logs. */
  public Timeline timeline(Instant since, Inventory seen) throws InterruptedException {
    record();
    return new TimelineReader(connection, store.get(), seen).since(since);
  }

  /** Variant for one guest, with its recorded changes from before that time too. */
  public Timeline timeline(int vmid, Instant since, Inventory seen) throws InterruptedException {
    Timeline all = timeline(since, seen);
    Stream<TimelineRow> older =
        of(ObjectKey.guest(vmid), seen.rights()).stream()
            .filter(one -> one.at().isBefore(since))
            .map(one -> new TimelineRow(one.name(), null, one, null, List.of(), false, false));
    return new Timeline(
        Stream.concat(all.rows().stream().filter(row -> row.vmid() == vmid), older).toList(),
        all.unread());
  }

  /** Returns an object's recorded changes since it was added, newest first, without any call. */
  private List<ObservedChange> of(ObjectKey object, AccessRights rights) {
    return new ChangeLog(store.get())
        .of(object).stream()
            .flatMap(one -> Stream.ofNullable(Timeline.visible(one, rights)))
            .toList();
  }

  /**
   * Finds the users who have changed the fields that differ from the manifests, where that is
   * known.
   */
  public SortedMap<DriftLog.Field, String> authors(Inventory seen) {
    var log = new DriftLog(store.get());
    if (!log.differing().isEmpty()) {
      quietly(() -> {
        Timeline recent = timeline(Readings.now().minus(LastChange.RECENT), seen);
        new ChangeAuthors(store.get(), vmid -> recent.of(ObjectKey.guest(vmid)))
            .record(seen, recent.logged().entries());
      });
    }
    return log.authors();
  }

  /** Returns the last month's changes as far as they are recorded; none if they can't be read. */
  public Timeline recent() throws InterruptedException {
    try {
      return timeline(Readings.now().minus(LastChange.RECENT), listed());
    } catch (ProxmoxException | UncheckedIOException unread) {
      return new Timeline(
          List.of(), List.of(new ClusterActivity.Gap("changes: " + unread.getMessage(), null)));
    }
  }

  /** Adds to each trouble the change to its object that came just before it. */
  public List<ClusterHealth.Risk> explain(List<ClusterHealth.Risk> risks, Inventory seen) {
    var preceding = new PrecedingChanges(store.get(), seen, seen.rights(), Readings.now());
    List<ObjectKey> broken =
        risks.stream()
            .filter(risk ->
                risk.cause().isBroken() || risk.cause() == ClusterHealth.Cause.WOULD_NOT_START)
            .flatMap(risk -> preceding.objects(risk).stream())
            .distinct()
            .limit(FEW_GUESTS)
            .toList();
    if (!broken.isEmpty()) {
      quietly(() -> readAgain(broken));
    }
    return preceding.addedTo(risks);
  }

  private interface Attempt {
    void run() throws IOException, InterruptedException;
  }

  private static void quietly(Attempt attempt) {
    try {
      attempt.run();
    } catch (IOException | UncheckedIOException | ProxmoxException | PivmException failed) {
      // The command has its own work; pivm changes says what can't be read or recorded.
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
