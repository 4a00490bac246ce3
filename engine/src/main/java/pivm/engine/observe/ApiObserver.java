package pivm.engine.observe;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.HaResource;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.inventory.VolumeUses;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.proxmox.Permissions;
import pivm.proxmox.Proxmox;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.config.GuestConfig;

/**
 * Reads a cluster over the API: one call for each {@link ClusterQuestion}, then one for each guest
 * whose configuration is needed. It doesn't query the nodes individually, so an offline node causes
 * no delay.
 */
final class ApiObserver implements Observer {
  private final Proxmox proxmox;
  private final boolean root;
  private final NodeShell shell;

  /**
   * The guests' volumes, keyed by VMID, that were carried over from an earlier observation instead
   * of being read again.
   */
  private volatile Map<Integer, List<VolumeUses.Use>> cachedUses = Map.of();

  ApiObserver(Proxmox proxmox, boolean root) {
    this(proxmox, root, NodeShell.none());
  }

  private ApiObserver(Proxmox proxmox, boolean root, NodeShell shell) {
    this.shell = shell;
    this.proxmox = proxmox;
    this.root = root;
  }

  @Override
  public Inventory observe(ObservationRequest request) {
    return observe(request, _ -> {});
  }

  @Override
  public Inventory observe(ObservationRequest request, Consumer<ClusterOutline> outline) {
    ClusterAnswers answers =
        ClusterAnswers.from(proxmox, request.earlier() == null ? request.managed().size() : 0);
    var reading = new ClusterReading(answers);
    var resources = new ResourceReading(answers.rows(ClusterQuestion.RESOURCES));
    SortedMap<String, Node> nodes = resources.nodes(reading.online());
    SortedMap<String, HaResource> ha = reading.ha();
    SortedMap<Integer, ObservedGuest> guests = resources.guests(nodes, ha);
    List<UnreadPart> unknown = new ArrayList<>(answers.unknown());
    unknown.addAll(offline(nodes, guests));
    AccessRights rights = root ? AccessRights.all() : rights(answers);
    EarlierObservation earlier = request.earlier();
    cachedUses =
        earlier == null ? Map.of() : earlier.uses(guests.values(), since(earlier, answers, rights));
    List<ObservedGuest> wanted = unread(request, guests, answers, rights);
    var cluster = reading.cluster(new TreeSet<>(guests.keySet()), rights);
    var storages = resources.storages(answers.rows(ClusterQuestion.STORAGES), nodes);
    var reader = new GuestConfigReader(proxmox, nodes, ha, request.rawLines());
    // Objects that are planned from the outline may name a guest.
    reader.readNames(guests);
    outline.accept(
        new ClusterOutline(
            new Inventory(cluster, nodes, guests, storages, rights, unknown), answers.byPath()));
    reader.read(
        wanted.stream()
            .filter(one -> guests.getOrDefault(one.vmid(), one).config() == null)
            .toList(),
        guests,
        unknown);
    var seen = new Inventory(cluster, nodes, guests, storages, rights, unknown);
    return details(
        seen, PlanningNeeds.power(withUncertainPower(recent(answers, rights, 0), seen, request)));
  }

  /**
   * Adds the configurations that are known from an earlier observation, and returns the requested
   * guests whose configurations still have to be read.
   */
  private static List<ObservedGuest> unread(
      ObservationRequest request,
      SortedMap<Integer, ObservedGuest> guests,
      ClusterAnswers answers,
      AccessRights rights) {
    List<ObservedGuest> wanted =
        guests.values().stream().filter(guest -> request.wants(guest.vmid())).toList();
    EarlierObservation earlier = request.earlier();
    if (earlier == null) {
      return wanted;
    }
    RecentTasks tasks = since(earlier, answers, rights);
    List<ObservedGuest> unread = new ArrayList<>();
    for (ObservedGuest guest : wanted) {
      GuestConfig config = earlier.config(guest, tasks);
      if (config == null) {
        unread.add(guest);
      } else {
        guests.put(guest.vmid(), GuestFacts.with(guest, config));
      }
    }
    return List.copyOf(unread);
  }

  private static RecentTasks since(
      EarlierObservation earlier, ClusterAnswers answers, AccessRights rights) {
    return recent(answers, rights, earlier.age().toSeconds() + 1);
  }

  @Override
  public Collection<ObservedGuest> listed() {
    SortedMap<Integer, ObservedGuest> guests =
        new ResourceReading(proxmox.call(GuestLookup.LIST).objects())
            .guests(new TreeMap<>(), new TreeMap<>());
    new GuestConfigReader(proxmox, new TreeMap<>(), new TreeMap<>(), false).readNames(guests);
    return guests.values();
  }

  private static RecentTasks recent(ClusterAnswers answers, AccessRights rights, long earlier) {
    return rights.has("/", "Sys.Audit") && answers.get(ClusterQuestion.TASKS) != null
        ? RecentTasks.listed(answers.rows(ClusterQuestion.TASKS), earlier)
        : RecentTasks.unseen();
  }

  /** Returns the requested guests whose listed power state may be outdated. */
  static SortedSet<Integer> withUncertainPower(
      RecentTasks recent, Inventory inventory, ObservationRequest request) {
    var doubtful = new TreeSet<Integer>();
    for (ObservedGuest guest : inventory.guests().values()) {
      if (request.wants(guest.vmid())
          && inventory.online(guest.node())
          && guest.config() != null
          && recent.concern(guest)) {
        doubtful.add(guest.vmid());
      }
    }
    return doubtful;
  }

  private static AccessRights rights(ClusterAnswers answers) {
    return ClusterReading.rights(new Permissions(answers.object(ClusterQuestion.PERMISSIONS)));
  }

  private static List<UnreadPart> offline(
      SortedMap<String, Node> nodes, SortedMap<Integer, ObservedGuest> guests) {
    List<UnreadPart> unknown = new ArrayList<>();
    for (Node node : nodes.values()) {
      if (!node.online()) {
        long count = guests.values().stream().filter(g -> g.node().equals(node.name())).count();
        unknown.add(
            UnreadPart.offline(
                Subject.node(node.name()),
                "offline; " + CountedNouns.of(count, "guest") + " can't be seen"));
      }
    }
    return unknown;
  }

  @Override
  public Inventory details(Inventory inventory, PlanningNeeds needs) {
    return needs.isEmpty() ? inventory : new InventoryDetails(proxmox, inventory).with(needs);
  }

  @Override
  public Inventory withUses(Inventory inventory) {
    return inventory.withUses(new UsesReading(proxmox, inventory).read(cachedUses));
  }

  @Override
  public Inventory withListings(
      Inventory inventory, Collection<ObservedGuest> guests, Collection<String> targets) {
    return new AddressFactsReader(
            proxmox, new HostingReading(proxmox, inventory).with(guests, targets))
        .forMoves(guests, targets);
  }

  @Override
  public Inventory withPaths(
      Inventory inventory, Collection<ObservedGuest> guests, Collection<String> targets) {
    return PathReading.withPaths(
        shell, PathReading.withRawLines(proxmox, inventory, guests), guests, targets);
  }

  @Override
  public Observer with(NodeShell other) {
    return new ApiObserver(proxmox, root, other);
  }

  @Override
  public Inventory withAddresses(Inventory inventory) {
    return AddressReading.completed(proxmox, inventory);
  }

  @Override
  public @Nullable GuestLocation locate(int vmid) {
    return new GuestLookup(proxmox).locate(vmid);
  }

  @Override
  public @Nullable ObservedGuest guest(int vmid) {
    return new GuestLookup(proxmox).guest(vmid);
  }

  @Override
  public @Nullable ObservedGuest guest(GuestLocation expected) {
    return new GuestLookup(proxmox).guest(expected);
  }
}
