package pivm.engine.procedures.maintenance;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.HostUpdates;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.MoveReading;
import pivm.engine.observe.Observer;
import pivm.engine.procedures.node.CephCluster;
import pivm.engine.procedures.node.CephDaemons;
import pivm.engine.procedures.node.CephHealth;
import pivm.engine.procedures.node.HostReader;
import pivm.engine.rails.WindowState;
import pivm.engine.rails.move.Evacuation;
import pivm.engine.rails.move.Evacuation.GuestMove;
import pivm.engine.rails.move.Evacuation.MoveMethod;
import pivm.engine.rails.move.EvacuationPlanner;
import pivm.engine.rails.move.GuestRelations;
import pivm.engine.rails.move.KeptSnapshots;
import pivm.engine.rails.move.StayingGuests;
import pivm.engine.rails.review.HostPreflight;
import pivm.engine.run.work.OperationWorker;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeShell;

/**
 * Reads the cluster to plan the start or end of a node's maintenance.
 *
 * @param own selects the guest that PIVM runs in
 * @param local null if PIVM doesn't run on a node
 * @param parallel the number of guests that move at the same time
 */
public record NodeMaintenance(
    Proxmox proxmox,
    Observer observer,
    NodeShell shell,
    RailPolicy policy,
    Predicate<ObservedGuest> own,
    @Nullable OwnNode local,
    int parallel) {

  /**
   * The parameters of a request.
   *
   * @param held the guests that are on hold
   * @param windowed true if the plan is for the maintenance window
   */
  public record Parameters(
      String node,
      GuestRelations declared,
      StayingGuests chosen,
      Set<Integer> held,
      boolean windowed,
      WindowState window,
      Instant now) {}

  /**
   * @param actor the user's name, for the record
   */
  public OperationWorker worker(Supplier<GuestRelations> declared, String actor) {
    return new MaintenanceWorker(shell, policy, declared, actor, local);
  }

  /**
   * The node that PIVM runs on.
   *
   * @param goOn the command that brings its guests back after its reboot
   */
  public record OwnNode(String name, String goOn) {}

  /**
   * Plans how to empty a node, reboot it and bring its guests back, or the rest of an earlier
   * attempt to do so.
   *
   * @param manifest provides the time limit and the health checks
   * @param goesOn true to only bring the guests back
   */
  public Plan rebooting(Parameters parameters, HostUpdates manifest, boolean goesOn)
      throws InterruptedException {
    return new RebootPlan(this, parameters).plan(manifest, goesOn);
  }

  /**
   * Leaves out the other nodes that are out of service, since they may be switched off at any time.
   */
  static Inventory inService(Inventory inventory, String node) {
    var others = new TreeMap<>(inventory.nodes());
    others
        .keySet()
        .removeIf(name -> !name.equals(node) && inventory.cluster().isOutOfService(name));
    return inventory.withNodes(others);
  }

  /**
   * The nodes that are out of service. An API call is only made if at least one node is out of
   * service.
   */
  public List<OutOfService> outOfService(Inventory inventory) {
    List<String> nodes = inventory.cluster().outOfService();
    Map<String, MaintenanceRecord> records;
    try {
      records = nodes.isEmpty() ? Map.of() : new MaintenancePools(proxmox).all();
    } catch (ProxmoxException | PivmException withoutDetails) {
      records = Map.of();
    }
    List<OutOfService> all = new ArrayList<>();
    for (String node : nodes) {
      all.add(records.getOrDefault(node, MaintenancePools.BLANK).outOfService(node));
    }
    return all;
  }

  /**
   * Plans how to take a node out of service, or how to continue an earlier attempt to do so.
   *
   * @param stopped true to move its stopped guests too
   */
  public MaintenanceForecast emptying(Parameters parameters, String reason, boolean stopped)
      throws InterruptedException {
    return emptying(parameters, reason, stopped, false);
  }

  /**
   * @param forReboot true if the same run reboots the node, and brings its guests back
   */
  MaintenanceForecast emptying(
      Parameters parameters, String reason, boolean stopped, boolean forReboot)
      throws InterruptedException {
    String node = parameters.node();
    MaintenanceRecord known = new MaintenancePools(proxmox).all().get(node);
    OutOfService out = known == null ? null : known.outOfService(node);
    // The cluster's resource list can be a few seconds out of date, so only the node itself can
    // confirm that it is empty.
    Inventory inventory =
        inventory(
            guest ->
                guest.node().equals(node)
                    && !guest.template()
                    && (out != null || stopped || guest.power() != PowerState.STOPPED),
            out != null || stopped);
    if (!inventory.online(node)) {
      var emptyEvacuation = new Evacuation(node, List.of());
      var plan = new MaintenancePlan(inventory, emptyEvacuation, parameters.declared());
      if (out == null) {
        plan.obstacle(absent(node, inventory));
      }
      return MaintenanceForecast.offline(inventory, out, emptyEvacuation, plan.withoutStep());
    }
    boolean usesHa = inventory.guests().values().stream().anyMatch(ObservedGuest::byHa);
    boolean ha = usesHa && shell.reaches(node);
    var planner =
        new EvacuationPlanner(
            inventory,
            policy,
            parameters.declared(),
            choices(parameters.chosen(), known),
            ha,
            bound(parameters, inventory));
    var unmoved = new ArrayList<String>();
    Evacuation guests = stopped ? planner.planWithStopped(node, unmoved::add) : planner.plan(node);
    var plan = new MaintenancePlan(inventory, guests, parameters.declared());
    unmoved.forEach(plan::note);
    checkNamed(parameters, plan, inventory, out);
    plan.held(parameters.held());
    StoppedGuests.missed(guests, inventory, parameters.declared().order(inventory))
        .forEach(plan::note);
    boolean done =
        out != null
            && out.emptied()
            && guests.fates().stream().allMatch(move -> move.way() == MoveMethod.STAYS);
    if (usesHa && !ha) {
      plan.note(
          "warning: HA can still place guests on it, since HA's maintenance mode takes root on a node");
    }
    checkWindow(parameters, plan);
    if (!done) {
      List<ObservedGuest> held = new ArrayList<>(startingAtBoot(guests, inventory));
      if (forReboot
          && OnlyNode.isRemote(inventory.nodes().keySet(), local == null ? null : local.name())) {
        List<ObservedGuest> running =
            guests.of(MoveMethod.SHUT_DOWN).stream().map(GuestMove::guest).toList();
        plan.leavesToNode(OnlyNode.of(running, parameters.declared().order(inventory), inventory));
        held.removeIf(
            guest -> guest.running() || (out != null && out.off().contains(guest.vmid())));
      }
      plan.holdsAutostart(held);
    }
    Plan result =
        done
            ? plan.withoutStep()
            : plan.empty(
                reason,
                ha,
                hasOsds(node, inventory, plan),
                parallel,
                parameters.windowed(),
                new KeptSnapshots(inventory, policy.keepUpdateSnapshot(), parameters.now()));
    return new MaintenanceForecast(
        inventory,
        out,
        false,
        guests,
        DrainEstimate.of(
            proxmox, guests, parameters.declared().groupsIn(inventory), "shutdown", parallel),
        risks(guests, inventory, parameters.now()),
        plan.remarks(),
        new LoadAfterMoves(guests, inventory).sentences(parameters.declared().groupsIn(inventory)),
        result);
  }

  /** Returns the guests that stay on the emptied node, stopped, and would start with it. */
  private List<ObservedGuest> startingAtBoot(Evacuation guests, Inventory inventory) {
    List<Integer> others =
        guests.vmids(
            move -> move.way() != MoveMethod.SHUT_DOWN && (move.moves() || !move.isStopped()));
    List<ObservedGuest> left =
        inventory.guests().values().stream()
            .filter(guest -> guest.node().equals(guests.node()) && !others.contains(guest.vmid()))
            .toList();
    var unread = new TreeSet<Integer>();
    left.stream()
        .filter(guest -> guest.config() == null)
        .forEach(guest -> unread.add(guest.vmid()));
    Inventory read = unread.isEmpty() ? inventory : observer.observe(unread);
    return left.stream()
        .flatMap(
            guest -> Stream.ofNullable(guest.config() == null ? read.guest(guest.vmid()) : guest))
        .filter(guest -> !guest.byHa() && GuestMoves.startsAtBoot(guest))
        .toList();
  }

  private static String absent(String node, Inventory inventory) {
    return inventory.node(node) == null
        ? "there is no node with that name; the cluster has "
            + String.join(", ", inventory.nodes().keySet())
        : "it is offline; start it first";
  }

  /** Adds the choices that the user made for an interrupted run. */
  private static StayingGuests choices(StayingGuests chosen, @Nullable MaintenanceRecord known) {
    if (known == null) {
      return chosen;
    }
    StayingGuests all = chosen;
    for (int vmid : known.shutDown()) {
      all = all.has(vmid) ? all : all.and(vmid, true);
    }
    for (int vmid : known.stay()) {
      all = all.has(vmid) ? all : all.and(vmid, false);
    }
    return all;
  }

  /**
   * Returns the guests that must not be restarted or shut down at the moment, each with the reason.
   */
  private Map<Integer, String> bound(Parameters parameters, Inventory inventory) {
    var bound = new TreeMap<Integer, String>();
    for (ObservedGuest guest : inventory.guests().values()) {
      DesiredGuest entry = parameters.declared().entries().guest(guest.vmid());
      if (guest.config() != null && own.test(guest)) {
        bound.put(guest.vmid(), "PIVM is running in it; run this command from another machine");
      } else if (entry != null
          && entry.restart() == DesiredGuest.Restart.WINDOW
          && !parameters.windowed()
          && !parameters.window().open()) {
        bound.put(
            guest.vmid(), "its entry says restart: window; wait for the window with --window");
      }
    }
    return bound;
  }

  /** Reports an error if the user has chosen an action for a guest that isn't on this node. */
  private static void checkNamed(
      Parameters parameters,
      MaintenancePlan plan,
      Inventory inventory,
      @Nullable OutOfService out) {
    var named = new TreeSet<>(parameters.chosen().shutDown());
    named.addAll(parameters.chosen().running());
    for (int vmid : named) {
      ObservedGuest guest = inventory.guest(vmid);
      boolean here = guest != null && guest.node().equals(parameters.node());
      if (!here && (out == null || !out.away().contains(vmid))) {
        plan.obstacle("guest " + vmid + " is not on this node");
      }
    }
  }

  private static void checkWindow(Parameters parameters, MaintenancePlan plan) {
    if (parameters.windowed()
        && !parameters.window().open()
        && parameters.window().opens() == null) {
      plan.obstacle("there is no maintenance window to wait for; set rails.maintenanceWindow");
    }
  }

  /**
   * Ceph only considers which nodes are up right now, so it doesn't know that another node is about
   * to be switched off.
   */
  private boolean hasOsds(String node, Inventory inventory, MaintenancePlan plan)
      throws InterruptedException {
    var daemons = new CephDaemons(proxmox, node);
    try {
      if (daemons.osds().isEmpty()) {
        return false;
      }
      for (String other : inventory.cluster().outOfService()) {
        if (!other.equals(node) && !daemons.osds(other).isEmpty()) {
          plan.obstacle(
              other
                  + " is out of service too, and both nodes store Ceph data; bring that node back first");
        }
      }
      plan.note(
          new CephCluster(proxmox, shell).state().noout() == CephCluster.Noout.OUT_OF_REACH
              ? CephNode.OUT_OF_REACH
              : "Ceph's noout is set until it is back");
      return true;
    } catch (ProxmoxException unreadable) {
      plan.obstacle("its Ceph daemons can't be read: " + unreadable.getMessage());
      return false;
    }
  }

  /**
   * The reasons not to switch the node off. Other nodes that are out of service are treated as
   * powered off.
   */
  private List<String> risks(Evacuation guests, Inventory inventory, Instant now)
      throws InterruptedException {
    String node = guests.node();
    List<String> risks = new ArrayList<>();
    for (GuestMove move : guests.of(MoveMethod.STAYS)) {
      risks.add(move.guest().subject() + " keeps running on it");
    }
    if (!inventory.rights().has("/vms", "VM.Audit")) {
      risks.add("it may be running guests that PIVM can't see");
    }
    HostPreflight votes =
        new HostReader(proxmox, shell).read(node, inService(inventory, node), now);
    if (votes.quorumRisk() != null) {
      risks.add(votes.quorumRisk() + ": " + votes.quorum());
    }
    String ceph = CephHealth.read(proxmox, node).problem();
    if (ceph != null) {
      risks.add(ceph);
    }
    return risks;
  }

  /**
   * Plans how to return a node to service.
   *
   * @param parameters the request, including the guests that the user has chosen to leave where
   *     they are
   */
  public MaintenanceForecast returning(Parameters parameters) {
    String node = parameters.node();
    MaintenanceRecord known = new MaintenancePools(proxmox).all().get(node);
    OutOfService out = known == null ? null : known.outOfService(node);
    Inventory inventory =
        inventory(
            guest ->
                out != null
                    && (out.away().contains(guest.vmid()) || out.off().contains(guest.vmid())),
            true);
    boolean exists = inventory.node(node) != null;
    var returning =
        new ReturningGuests(node, parameters.chosen(), bound(parameters, inventory), inventory);
    var guests =
        new Evacuation(node, known != null && exists ? returning.moves(known.drain()) : List.of());
    var plan = new MaintenancePlan(inventory, guests, parameters.declared());
    returning.warnings(guests).forEach(plan::note);
    new StoppedGuests(
            guests.of(MoveMethod.SHUT_DOWN).stream().map(Evacuation.GuestMove::guest).toList())
        .unableToStart(inventory)
        .forEach(plan::note);
    if (out == null ? !exists : exists && !inventory.online(node)) {
      plan.obstacle(absent(node, inventory));
    }
    Plan result = plan.withoutStep();
    if (known != null && out != null && result.isEmpty()) {
      checkNamed(parameters, plan, inventory, out);
      checkWindow(parameters, plan);
      plan.lacksRoom(
          new FreeMemory(policy).withoutRoom(guests, known.drain(), inventory, parameters.now()));
      plan.restoresAutostart(
          inventory.existing(known.drain().autostart()),
          inventory.existing(known.drain().lent("onboot").keySet()),
          inventory.existing(known.drain().lent("startup").keySet()));
      result =
          plan.bringBack(
              exists && known.drain().maintenance(),
              known.drain().noout(),
              parallel,
              parameters.windowed(),
              new KeptSnapshots(inventory, policy.keepUpdateSnapshot(), parameters.now()));
    }
    return new MaintenanceForecast(
        inventory,
        out,
        true,
        guests,
        DrainEstimate.of(
            proxmox, guests, parameters.declared().groupsIn(inventory), "start", parallel),
        List.of(),
        plan.remarks(),
        List.of(),
        result);
  }

  /**
   * Reads the cluster, with the configuration and the snapshots of some guests.
   *
   * @param fresh true to get the guests' power states directly from their nodes
   */
  private Inventory inventory(Predicate<ObservedGuest> which, boolean fresh) {
    var vmids = new TreeSet<Integer>();
    observer.listed().stream().filter(which).forEach(guest -> vmids.add(guest.vmid()));
    Inventory seen = MoveReading.withStorageUsers(observer, vmids);
    var nodes = new TreeSet<>(seen.nodes().keySet());
    var needs = new PlanningNeeds(vmids, fresh ? vmids : new TreeSet<>(), new TreeMap<>(), nodes);
    return MoveReading.forDrain(observer, observer.details(seen, needs), vmids, nodes);
  }
}
