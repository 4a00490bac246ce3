package pivm.engine.model.outage;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.HaManager;
import pivm.engine.model.inventory.HaResource;
import pivm.engine.model.inventory.HostingFacts;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.StartupSetting;
import pivm.engine.model.outage.GuestOutcome.Cause;
import pivm.engine.model.outage.GuestOutcome.Result;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;

/**
 * Simulates what Proxmox does after an outage: HA's recovery (pve-ha-manager,
 * src/PVE/HA/Manager.pm) and the start of guests at boot (pve-manager, PVE/API2/Nodes.pm {@code
 * startall}).
 *
 * <p>Tests compare the predictions with nodes that lose power in the simulator, and with recorded
 * decisions of Proxmox's HA manager.
 */
final class OutagePrediction {
  /** The locks that HA removes when it recovers a guest. */
  private static final Set<String> RECOVERED_LOCKS =
      Set.of(
          "backup",
          "mounted",
          "migrate",
          "clone",
          "rollback",
          "snapshot",
          "snapshot-delete",
          "suspending",
          "suspended");

  /**
   * Locks that don't prevent a start at boot: Proxmox removes the {@code backup} lock, and starts
   * the guest despite the other two.
   */
  private static final Set<String> BOOT_LOCKS = Set.of("backup", "mounted", "suspended");

  /** Failures after which HA can try another node. Migrations fail too if a volume is missing. */
  private static final Set<Cause> RELOCATED =
      Set.of(Cause.BRIDGE, Cause.DEVICE, Cause.CPUS, Cause.SNIPPET);

  private final HostingFacts facts;
  private final Inventory inventory;
  private final HaManager manager;
  private final HaAffinity affinity;
  private final MemoryFit memory;
  private @Nullable StorageServers servers;

  /** The guests, excluding templates, in the order in which HA processes them. */
  private final List<ObservedGuest> guests;

  OutagePrediction(Inventory inventory) {
    this.facts = inventory.hosting();
    this.inventory = inventory;
    this.manager = Objects.requireNonNullElse(facts.ha(), HaManager.IDLE);
    this.affinity = new HaAffinity(inventory);

    this.memory = new MemoryFit(inventory);
    var byService = new TreeMap<String, ObservedGuest>();
    inventory.guests().values().stream()
        .filter(guest -> !guest.template())
        .forEach(guest -> byService.put(HaPlacement.service(guest), guest));
    this.guests = List.copyOf(byService.values());
  }

  Outage failure(String node) {
    List<ObservedGuest> onNode = guests.stream().filter(one -> one.node().equals(node)).toList();
    List<ObservedGuest> lost = onNode.stream().filter(ObservedGuest::running).toList();
    if (inventory.nodes().size() < 2) {
      return new Outage(
          node, true, "", List.of(), false, down(lost, Cause.NO_HA, "there is no other node"));
    }
    String votes = facts.votes().words(node, inventory);
    Boolean quorate = facts.votes().known() ? facts.votes().without(node, inventory) : null;
    if (Boolean.FALSE.equals(quorate)) {
      return withoutQuorum(node, lost, votes);
    }
    List<GuestOutcome> outcomes = new ArrayList<>();
    List<ObservedGuest> recovered = new ArrayList<>();
    for (ObservedGuest guest : onNode) {
      GuestOutcome left = guest.byHa() ? notStartedByHa(guest) : withoutHa(guest);
      if (left == null && quorate == null) {
        outcomes.add(GuestOutcome.unknown(guest, votes));
      } else if (left == null || isMovedStopped(guest)) {
        recovered.add(guest);
      }
      if (left != null && guest.running()) {
        outcomes.add(left);
      }
    }
    if (!recovered.isEmpty()) {
      outcomes.addAll(memory.check(recover(recovered, placement(node)), false));
    }
    return new Outage(
        node,
        quorate,
        votes,
        List.of(),
        !recovered.isEmpty() && !isExact(),
        servers().follow(outcomes));
  }

  /** A node whose HA services are active resets itself a minute after it has lost quorum. */
  private Outage withoutQuorum(String node, List<ObservedGuest> lost, String votes) {
    var fenced = new TreeSet<String>();
    if (!manager.disarmed()) {
      guests.stream().filter(this::isKeptRunning).forEach(guest -> fenced.add(guest.node()));
      if (manager.master() != null && guests.stream().anyMatch(ObservedGuest::byHa)) {
        fenced.add(manager.master());
      }
      fenced.removeIf(other -> other.equals(node) || !inventory.online(other));
    }
    List<GuestOutcome> outcomes =
        new ArrayList<>(down(lost, Cause.NO_QUORUM, "nothing starts without quorum"));
    for (ObservedGuest guest : guests) {
      if (guest.running() && fenced.contains(guest.node())) {
        String reason = guest.node() + " uses HA, so it resets itself when it loses quorum";
        outcomes.add(GuestOutcome.down(guest, Cause.SELF_FENCED, reason));
      }
    }
    return new Outage(node, false, votes, List.copyOf(fenced), false, servers().follow(outcomes));
  }

  private GuestOutcome withoutHa(ObservedGuest guest) {
    return inventory.cluster().ha().isKnown()
        ? GuestOutcome.down(guest, Cause.NO_HA, "not managed by HA")
        : GuestOutcome.unknown(guest, "the HA resources could not be read");
  }

  /**
   * Returns the reason why HA would not start an HA-managed guest; null if HA would start the
   * guest.
   */
  private @Nullable GuestOutcome notStartedByHa(ObservedGuest guest) {
    HaResource resource = Objects.requireNonNull(guest.ha());
    if (!resource.keepsRunning()) {
      return GuestOutcome.down(guest, Cause.HA_STATE, "its HA state is " + resource.state());
    }
    if (facts.ha() == null) {
      return GuestOutcome.unknown(guest, "the state of HA could not be read");
    }
    if (manager.disarmed()) {
      return GuestOutcome.down(guest, Cause.HA_STATE, "HA is disarmed");
    }
    return hasFailed(guest)
        ? GuestOutcome.down(guest, Cause.HA_STATE, "its HA state is error")
        : null;
  }

  private boolean hasFailed(ObservedGuest guest) {
    return manager.failed().contains(HaPlacement.service(guest));
  }

  private boolean isKeptRunning(ObservedGuest guest) {
    HaResource resource = guest.ha();
    return resource != null && resource.keepsRunning() && !hasFailed(guest);
  }

  /**
   * HA also recovers stopped guests, which affects the placement of the guests recovered after
   * them.
   */
  private boolean isMovedStopped(ObservedGuest guest) {
    HaResource resource = guest.ha();
    return resource != null && resource.keepsStopped() && !hasFailed(guest);
  }

  private List<GuestOutcome> recover(List<ObservedGuest> recovered, HaPlacement placement) {
    List<GuestOutcome> outcomes = new ArrayList<>();
    Map<ObservedGuest, String> targets = new LinkedHashMap<>();
    for (ObservedGuest guest : recovered) {
      String target = placement.choose(guest, List.of());
      if (target != null) {
        placement.put(guest, target);
        targets.put(guest, target);
      } else if (isKeptRunning(guest)) {
        outcomes.add(GuestOutcome.down(guest, Cause.HA_RULES, placement.obstacle(guest)));
      }
    }
    recovered.stream().filter(this::isMovedStopped).forEach(placement::remove);
    targets.forEach((guest, target) -> {
      if (isKeptRunning(guest)) {
        outcomes.add(startByHa(guest, target, placement));
      }
    });
    return outcomes;
  }

  /**
   * @param harmless the locks that don't prevent this start
   */
  private GuestOutcome start(ObservedGuest guest, String node, Set<String> harmless) {
    String lock = guest.lock();
    if (lock != null && !harmless.contains(lock)) {
      return new GuestOutcome(
          guest, Result.STAYS_DOWN, node, Cause.LOCK, "it is locked (" + lock + ")", null);
    }
    StartCheck check = StartCheck.on(inventory, guest, node);
    if (check.answer() != StartCheck.Answer.YES) {
      Result fate = check.answer() == StartCheck.Answer.NO ? Result.STAYS_DOWN : Result.UNKNOWN;
      return new GuestOutcome(
          guest, fate, node, check.findings().getFirst().cause(), check.reason(), null);
    }
    Set<String> pending = Objects.requireNonNull(guest.config()).pending().keySet();
    return new GuestOutcome(
        guest,
        Result.STARTS,
        node,
        pending.isEmpty() ? Cause.NONE : Cause.PENDING,
        pending.isEmpty() ? "" : "pending changes take effect: " + String.join(", ", pending),
        check.dataFrom());
  }

  /** After a failed start, HA tries up to {@code max_relocate} other nodes. */
  private static boolean isRelocated(GuestOutcome outcome, List<String> tried) {
    Integer most = Objects.requireNonNull(outcome.guest().ha()).maxRelocate();
    return outcome.fate() == Result.STAYS_DOWN
        && RELOCATED.contains(outcome.cause())
        && tried.size() <= Objects.requireNonNullElse(most, 1);
  }

  private GuestOutcome startByHa(ObservedGuest guest, String first, HaPlacement placement) {
    List<String> tried = new ArrayList<>(List.of(first));
    GuestOutcome outcome = start(guest, first, RECOVERED_LOCKS);
    while (isRelocated(outcome, tried)) {
      String next = placement.choose(guest, tried);
      if (next == null) {
        break;
      }
      tried.add(next);
      placement.put(guest, next);
      outcome = start(guest, next, RECOVERED_LOCKS);
    }
    return outcome;
  }

  /**
   * @param lost the node that has failed; null for none
   */
  private HaPlacement placement(@Nullable String lost) {
    List<String> nodes =
        inventory.onlineNodes().stream()
            .filter(node -> !node.equals(lost) && !manager.maintenance().contains(node))
            .toList();
    var placement = new HaPlacement(affinity, nodes, this::weight);
    // In Proxmox VE 9.0, the scheduler only counts HA-managed guests.
    boolean all = !inventory.cluster().version().startsWith("9.0.");
    for (ObservedGuest guest : guests) {
      if (guest.byHa() ? isKeptRunning(guest) || hasFailed(guest) : all && guest.running()) {
        placement.put(guest, guest.node());
      }
    }
    return placement;
  }

  private double weight(ObservedGuest guest, String node) {
    Node host = inventory.node(node);
    Long total = host == null ? null : host.memoryTotal();
    return manager.byCount() || total == null ? 1 : (double) guest.maxMemory() / total;
  }

  /** An update to Proxmox VE 9.1 made the scheduler count non-HA guests as well. */
  private boolean isExact() {
    return manager.byCount()
        && !inventory.cluster().version().startsWith("9.1.")
        && inventory.rights().seesAllGuests();
  }

  /** See {@link NodeFailures#movedTo}. */
  Map<Integer, String> movesByRules() {
    HaPlacement placement = placement(null);
    Map<Integer, String> moves = new HashMap<>();
    for (ObservedGuest guest : guests) {
      if (isKeptRunning(guest) && !placement.stays(guest)) {
        String target = placement.choose(guest, List.of());
        moves.put(guest.vmid(), target == null ? "" : target);
        placement.put(guest, target == null ? guest.node() : target);
      }
    }
    return moves;
  }

  Outage powerCut() {
    Boolean quorate = inventory.cluster().quorate();
    HaPlacement placement = placement(null);
    List<GuestOutcome> outcomes = new ArrayList<>();
    for (ObservedGuest guest : inBootOrder()) {
      GuestOutcome outcome =
          Boolean.FALSE.equals(quorate)
              ? GuestOutcome.down(guest, Cause.NO_QUORUM, "nothing starts without quorum")
              : atBoot(guest, placement);
      if (guest.running()) {
        outcomes.add(outcome);
      } else if (outcome.takesMemory()) {
        outcomes.add(stoppedNow(outcome));
      }
    }
    return new Outage(
        null, quorate, "", List.of(), false, servers().follow(memory.check(outcomes, true)));
  }

  /**
   * HA starts its guests independently of the boot order, so the prediction places the HA guests
   * after all the others.
   */
  private List<ObservedGuest> inBootOrder() {
    Map<Integer, Integer> orders = new HashMap<>();
    return guests.stream()
        .filter(guest -> inventory.online(guest.node()))
        .sorted(
            Comparator.comparing(ObservedGuest::byHa)
                .thenComparingInt(guest ->
                    orders.computeIfAbsent(guest.vmid(), _ -> StartupSetting.of(guest).order()))
                .thenComparingInt(ObservedGuest::vmid))
        .toList();
  }

  private GuestOutcome atBoot(ObservedGuest guest, HaPlacement placement) {
    if (guest.byHa()) {
      GuestOutcome left = notStartedByHa(guest);
      return left != null ? left : bootByHa(guest, placement);
    }
    GuestConfig config = guest.config();
    if (config == null) {
      return GuestOutcome.unknown(guest, "its configuration could not be read");
    }
    if (BooleanText.isOn(config.value("onboot"))) {
      return start(guest, guest.node(), BOOT_LOCKS);
    }
    return inventory.cluster().ha().isKnown()
        ? GuestOutcome.down(guest, Cause.NO_ONBOOT, "onboot is not set")
        : withoutHa(guest);
  }

  /** The node that HA tries after a failure depends on which guests have started by then. */
  private GuestOutcome bootByHa(ObservedGuest guest, HaPlacement placement) {
    GuestOutcome home = start(guest, guest.node(), BOOT_LOCKS);
    List<String> tried = List.of(guest.node());
    if (!isRelocated(home, tried) || placement.choose(guest, tried) == null) {
      return home;
    }
    String reason = home.reason() + "; HA tries another node";
    return new GuestOutcome(guest, Result.UNKNOWN, null, home.cause(), reason, null);
  }

  private static GuestOutcome stoppedNow(GuestOutcome one) {
    return one.fate() == Result.STARTS
        ? new GuestOutcome(
            one.guest(),
            Result.STARTS,
            one.node(),
            Cause.STOPPED_NOW,
            "it is currently stopped",
            null)
        : one;
  }

  private static List<GuestOutcome> down(List<ObservedGuest> guests, Cause cause, String reason) {
    return guests.stream().map(guest -> GuestOutcome.down(guest, cause, reason)).toList();
  }

  private StorageServers servers() {
    servers = servers == null ? new StorageServers(inventory) : servers;
    return servers;
  }
}
