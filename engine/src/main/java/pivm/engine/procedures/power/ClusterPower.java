package pivm.engine.procedures.power;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.plan.Plan;
import pivm.engine.observe.Observer;
import pivm.engine.procedures.node.CephCluster;
import pivm.engine.request.ShutdownOptions;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.store.Store;
import pivm.engine.store.UrgentStore;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeShell;

/**
 * The entry point for shutting down and starting a cluster.
 *
 * @param runsPivm finds the guest that PIVM runs in
 */
public record ClusterPower(
    Proxmox proxmox,
    Observer observer,
    Store store,
    NodeShell shell,
    Predicate<ObservedGuest> runsPivm) {
  /** The number of steps that run in parallel. */
  public static final int PARALLEL = PowerWaves.IN_TOTAL;

  /**
   * @param records stores the changes that the next cluster start has to revert
   */
  public OperationWorker worker(Store records) {
    return new PowerWorker(records, shell, records instanceof UrgentStore);
  }

  /**
   * @param held the guests that are on hold
   */
  public Plan shutdown(DesiredState entries, ShutdownOptions options, Set<Integer> held) {
    Inventory inventory = withConfigs(PowerPlan::running);
    List<ObservedGuest> running = PowerPlan.running(inventory);
    var switches = new ClusterSwitches(proxmox);
    boolean audits = inventory.rights().has("/", "Sys.Audit");
    // A shutdown on battery power must not wait for a storage that is already off.
    Inventory hosting =
        options.unattended() ? inventory : observer.withHosting(inventory, running, List.of());
    return plan(hosting, entries, PowerTimes.read(proxmox, running, "shutdown"))
        .shutdown(
            options,
            // If the privilege is missing, the permissions rail explains how to grant it.
            audits ? switches.arming() : ClusterSwitches.Arming.ARMED,
            ceph(),
            running.stream().filter(runsPivm).findFirst().orElse(null),
            held);
  }

  private CephCluster.State ceph() {
    try {
      return new CephCluster(proxmox, shell).state();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return new CephCluster.State(CephCluster.Noout.UNREADABLE, Set.of());
    }
  }

  /**
   * @param forget true to only reset the HA and Ceph flags, without starting any guests
   */
  public Plan start(DesiredState entries, boolean forget) {
    ShutdownRecord record = ShutdownRecord.read(store);
    Inventory inventory = withConfigs(seen -> PowerPlan.recorded(record, seen));
    PowerTimes times = PowerTimes.read(proxmox, PowerPlan.recorded(record, inventory), "start");
    return plan(inventory, entries, times).start(record, forget);
  }

  private PowerPlan plan(Inventory inventory, DesiredState entries, PowerTimes times) {
    String entry =
        inventory.rights().has("/", "Sys.Audit") ? new ClusterSwitches(proxmox).entryNode() : null;
    String any = inventory.firstOnlineNode();
    return new PowerPlan(inventory, entries, times, Objects.requireNonNullElse(entry, any));
  }

  private Inventory withConfigs(Function<Inventory, List<ObservedGuest>> guests) {
    var vmids = new TreeSet<Integer>();
    guests.apply(overview()).forEach(guest -> vmids.add(guest.vmid()));
    return observer.observe(vmids);
  }

  private Inventory overview() {
    return observer.outline();
  }

  /**
   * Returns the changes made by a shutdown that haven't been reverted yet; null if there are none.
   */
  public @Nullable String unfinished() {
    ShutdownRecord record = ShutdownRecord.read(store);
    return record.isEmpty()
        ? null
        : "the cluster shutdown left " + record.words() + "; run pivm cluster start";
  }

  /**
   * Returns the guests that a cluster shutdown is stopping or has stopped. They stay in this set
   * until the cluster is started again.
   */
  public Set<Integer> stopped() {
    return ShutdownRecord.read(store).guests();
  }

  /**
   * Describes what PIVM must wait for before starting the cluster, such as missing nodes or quorum;
   * null if the cluster is ready or wasn't shut down.
   */
  public @Nullable String awaited() {
    ShutdownRecord record = ShutdownRecord.read(store);
    if (record.isEmpty()) {
      return null;
    }
    Inventory inventory = overview();
    List<String> missing = PowerPlan.missing(record, inventory);
    if (!missing.isEmpty()) {
      return SpelledNumbers.list(missing);
    }
    if (Boolean.FALSE.equals(inventory.cluster().quorate())) {
      return "quorum";
    }
    var oneOnEach = new TreeMap<String, ObservedGuest>();
    PowerPlan.recorded(record, inventory).forEach(guest -> oneOnEach.put(guest.node(), guest));
    oneOnEach.values().removeIf(this::nodeAnswers);
    return oneOnEach.isEmpty() ? null : SpelledNumbers.list(oneOnEach.keySet()) + " to answer";
  }

  /** A booting node appears online in the cluster some time before its API is up. */
  private boolean nodeAnswers(ObservedGuest guest) {
    String path = guest.path();
    try {
      proxmox.call(ApiCall.get(path + "/status/current"));
      return true;
    } catch (ProxmoxException failed) {
      failed.rethrowIfGeneral();
      return !(failed instanceof ProxmoxException.NodeUnreachable);
    }
  }
}
