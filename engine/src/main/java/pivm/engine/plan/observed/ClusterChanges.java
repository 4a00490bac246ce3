package pivm.engine.plan.observed;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.memory.observed.ObjectKey;
import pivm.engine.memory.observed.SightingComparison;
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
import pivm.engine.store.Store;
import pivm.engine.store.observed.ObservedStore;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;

/** Records what a manager reads of its cluster, so that later readings show what has changed. */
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
    if (others && lastFullReading() != null) {
      quietly(this::readAll);
    } else if (!guests.isEmpty()) {
      quietly(() -> connection.observer().observe(guests));
      record();
    }
    hasRun = () -> false;
  }

  /** Reads and records everything. */
  public Inventory readAll() throws InterruptedException {
    return read(ObservationRequest.everything(), _ -> {});
  }

  /**
   * Reads and records some guests, and all other objects.
   *
   * @param unread gets a line for each part that is missing
   */
  public Inventory read(ObservationRequest guests, Consumer<String> unread)
      throws InterruptedException {
    if (!connection.hasApi()) {
      return listed();
    }
    record();
    ClusterConnection fast = Readings.through(connection.forManyReads());
    try (Proxmox _ = fast.proxmox().equals(connection.proxmox()) ? null : fast.proxmox()) {
      var whole = new WholeCluster(fast);
      Instant began = Readings.now();
      String basis = fast.observer().files() == null ? "" : whole.basis(fast.observer().outline());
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

  /** Reads the cluster without the guests' configs. */
  public Inventory listed() {
    return connection.observer().outline();
  }

  /** Reads and records some objects. */
  public Inventory readAgain(List<ObjectKey> objects) {
    record();
    Inventory seen =
        connection
            .observer()
            .observe(objects.stream().filter(ObjectKey::isGuest).map(ObjectKey::vmid).toList());
    quietly(() -> new WholeCluster(connection).read(objects, seen));
    record();
    return seen;
  }

  /** Returns the time of the last reading of everything; null if there has been none. */
  public @Nullable Instant lastFullReading() {
    ObservedStore.FullReading last = new ObservedStore(store.get()).fullReading();
    return last == null ? null : last.at();
  }

  /** True if reading everything is quick, and the last time is a while ago. */
  public boolean isCheapAndDue() {
    return isOld(new ObservedStore(store.get()).fullReading())
        && connection.observer().listed().size() <= FEW_GUESTS;
  }

  /** True if the last reading of everything is old, or the cluster may have changed since. */
  public boolean isDue(Inventory seen) throws InterruptedException {
    ObservedStore.FullReading last = new ObservedStore(store.get()).fullReading();
    String basis = new WholeCluster(connection).basis(seen);
    return last == null
        || isOld(last)
        || (basis.isEmpty() ? seen.guests().size() <= FEW_GUESTS : !basis.equals(last.basis()));
  }

  private static boolean isOld(ObservedStore.@Nullable FullReading last) {
    return last == null
        || Duration.between(last.at(), Readings.now()).abs().compareTo(FULL_READING) >= 0;
  }

  public interface Attempt {
    void run() throws IOException, InterruptedException;
  }

  /** Reads or records for a caller who has other work, and goes on if that fails. */
  public static boolean quietly(Attempt attempt) {
    try {
      attempt.run();
      return true;
    } catch (IOException | UncheckedIOException | ProxmoxException | PivmException failed) {
      // pivm changes says what can't be read or recorded.
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    return false;
  }
}
