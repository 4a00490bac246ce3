package pivm.engine.answers;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.timeline.PrecedingChanges;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.datacenter.system.SystemRows;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.StoragePlace;
import pivm.engine.model.manifest.read.ManifestContext;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.model.reach.ReachAnswer;
import pivm.engine.model.reach.ReachQuestion;
import pivm.engine.model.settings.Settings;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.Observer;
import pivm.engine.observe.preflight.AgentShell;
import pivm.engine.observe.trouble.TroubleReader;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.edit.NamedGuest;
import pivm.engine.plan.observed.Readings;
import pivm.engine.rails.Preflight;
import pivm.engine.report.StorageContent;
import pivm.engine.report.UpdateStatus;
import pivm.engine.report.UpdateStatus.LastUpdate;
import pivm.engine.report.UpdateStatus.NodeUpdates;
import pivm.engine.report.UpdateStatus.WaitingUpdates;
import pivm.engine.run.workers.system.SystemReading;
import pivm.engine.store.Store;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/**
 * Questions about the cluster. Commands, the web page and assistants' tools show the same answers.
 */
public record ClusterQueries(ClusterSession manager) {

  /**
   * Lists the volumes on a storage.
   *
   * @throws PivmException if no online node has the storage
   */
  public static StorageContent storage(Observer observer, Inventory seen, String name) {
    var volumes = new TreeMap<String, SortedSet<String>>();
    for (StoragePlace place : StoragePlace.of(seen)) {
      if (place.storage().id().equals(name)) {
        volumes.put(place.node(), new TreeSet<>(List.of(name)));
      }
    }
    if (volumes.isEmpty()) {
      throw new PivmException(
          ExitCode.FAILED,
          List.of("There is no active storage " + name + ".", "All: pivm storages"),
          null);
    }
    // The configurations are read last, so that a disk that is being created doesn't look orphaned.
    Inventory listed = observer.details(seen, PlanningNeeds.listed(volumes));
    StorageContent content = StorageContent.of(name, listed);
    return content.items().stream().allMatch(item -> item.use() == StorageContent.Use.FILE)
        ? content
        : StorageContent.of(name, observer.withUses(listed));
  }

  /**
   * Tells what the firewall lets through.
   *
   * @param seen needs no configurations; whatever it has isn't read again
   * @throws PivmException if the question names something unknown or ambiguous
   */
  public static ReachAnswer reach(
      ClusterConnection connection, Inventory seen, Visibility reader, ReachQuestion question) {
    return new ReachQuery(connection.proxmox(), connection.observer(), seen, reader, question)
        .answer();
  }

  /** Reads the facts that PIVM shows before it destroys a guest. */
  public Preflight preflight(int vmid) throws InterruptedException {
    var wanted = new TreeSet<>(List.of(vmid));
    Observer observer = manager.connection().observer();
    Inventory inventory = observer.observe(ObservationRequest.of(wanted));
    ObservedGuest guest = NamedGuest.in(inventory, vmid, manager.connection().place());
    inventory =
        observer.withUses(observer.details(inventory, PlanningNeeds.forReview(wanted, inventory)));
    ObservedGuest detailed = inventory.guest(vmid);
    return manager.context().preflights().of(detailed == null ? guest : detailed, inventory);
  }

  public AccessQueries access(Inventory seen) {
    return new AccessQueries(
        manager.connection().proxmox(),
        manager.connection().user(),
        seen,
        manager.context().time().now());
  }

  public UpdateStatus updates(Inventory seen) {
    return new UpdateStatus(
        seen.nodes().keySet().stream().map(node -> updates(seen, node)).toList(),
        lastUpdates(seen));
  }

  /** Reads the packages that waited on a node at its last check. */
  public NodeUpdates updates(Inventory seen, String node) {
    Json.Obj last =
        manager.hostUpdates().last(null, manager.context().time().now()).objects().stream()
            .filter(one -> one.text("node", "").equals(node))
            .findFirst()
            .orElse(Json.object().build());
    List<String> packages = new ArrayList<>();
    boolean known = seen.online(node);
    try {
      if (known) {
        manager
            .connection()
            .proxmox()
            .call(ApiCall.get("/nodes/" + node + "/apt/update"))
            .objects()
            .forEach(one -> packages.add(one.text("Package", "")));
      }
    } catch (ProxmoxException unavailable) {
      known = false;
    }
    String at = last.text("at");
    return new NodeUpdates(
        node, known, packages, last.text("summary", ""), at == null ? null : Instant.parse(at));
  }

  /** Returns the last result of each container and VM, those that need attention first. */
  public List<LastUpdate> lastUpdates(Inventory seen) {
    List<LastUpdate> results = new ArrayList<>();
    for (GuestType type : GuestType.values()) {
      for (Json.Obj one :
          manager.containerUpdates().last(type, null, manager.context().time().now()).objects()) {
        int vmid = (int) one.integer("vmid", 0);
        ObservedGuest guest = seen.guest(vmid);
        results.add(
            new LastUpdate(
                type == GuestType.LXC,
                vmid,
                guest == null || guest.name().isEmpty() ? one.text("subject", "") : guest.name(),
                one.text("node", ""),
                one.flag("good"),
                one.text("summary", ""),
                Instant.parse(one.text("at", Instant.EPOCH.toString()))));
      }
    }
    results.sort(Comparator.comparing(LastUpdate::good).thenComparingInt(LastUpdate::vmid));
    return results;
  }

  /** Asks the running guests for their waiting updates, without refreshing their package lists. */
  public List<WaitingUpdates> waitingUpdates(Inventory seen, Predicate<ObservedGuest> which)
      throws InterruptedException {
    var agent = new AgentShell(manager.connection().proxmox(), manager.context().time());
    List<ObservedGuest> running =
        seen.guests().values().stream().filter(ObservedGuest::running).filter(which).toList();
    return manager.containerUpdates().waiting(agent, running, seen.rights());
  }

  /**
   * Returns the troubles of one guest.
   *
   * @param guest includes its configuration
   */
  public List<ClusterHealth.Risk> troubles(ObservedGuest guest, Inventory seen) {
    return troubles().of(guest, seen, manager.declared().ifValid(ResourceKinds.GUESTS));
  }

  public TroubleReader troubles() {
    return troubles(
        manager.connection(),
        manager.context().store(),
        manager.workspace().settings(),
        manager.context().time().now());
  }

  public static TroubleReader troubles(
      ClusterConnection connection, Store store, Settings settings, Instant now) {
    return new TroubleReader(
        connection.proxmox(),
        connection.observer(),
        connection.hasRoot(),
        () ->
            new SystemReading(
                    connection.shell(),
                    _ -> DesiredObjects.NONE,
                    () ->
                        path -> {
                          throw new ManifestContext.NoFolder(path);
                        })
                .surveying(List.of(SystemRows.KERNEL_ARGS)),
        store,
        settings,
        now,
        (risks, seen) ->
            new PrecedingChanges(store, seen, seen.rights(), Readings.now())
                .explain(risks, connection));
  }
}
