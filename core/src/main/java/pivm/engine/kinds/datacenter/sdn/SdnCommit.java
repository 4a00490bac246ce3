package pivm.engine.kinds.datacenter.sdn;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.kinds.collection.StagedCommit;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.operation.CommitOperation;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.RequiredPrivileges;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ObjectKind;
import pivm.proxmox.ApiCall;
import pivm.proxmox.InterfaceEntry;
import pivm.proxmox.ProxmoxException;

/**
 * SDN's objects take effect when all nodes reload their networks; only IPAMs and DNS servers do so
 * at once.
 */
public final class SdnCommit extends StagedCommit {
  public static final ObjectKind KIND =
      new ObjectKind("sdn", "SDN", "sdn", ObjectKind.CreationVerb.CREATED, false);

  @Override
  public boolean covers(ClusterCollection row) {
    return !row.equals(SdnRows.IPAMS) && !row.equals(SdnRows.DNS);
  }

  @Override
  public List<String> notes() {
    return List.of("applying SDN reloads the network of every node");
  }

  @Override
  public List<String> obstacles(ObjectReader reader) {
    try {
      var state = new SdnState(reader);
      // Once these lists are cached, later reads of them can't fail.
      Stream.of(SdnRows.ZONES, SdnRows.VNETS).forEach(reader::objects);
      List<String> pending = state.pending();
      return pending.isEmpty()
          ? state.unreadyNodes(
              node -> reader.response(InterfaceEntry.call(node)).whole().has("changes"))
          : List.of(SdnState.foreign(pending));
    } catch (ProxmoxException refused) {
      return List.of("the pending changes can't be read (" + ObjectReader.reason(refused) + ")");
    }
  }

  @Override
  public void review(ClusterCollection row, ObjectFacts facts, ObjectReview review) {
    FrrFile.review(row, facts, review);
  }

  @Override
  public SortedMap<String, String> ineffective(ClusterCollection row, ObjectReader reader) {
    var state = new SdnState(reader);
    var reasons = new TreeMap<String, String>();
    boolean zones = row.equals(SdnRows.ZONES);
    if ((zones || row.equals(SdnRows.VNETS)) && !reader.objects(row).objects().isEmpty()) {
      state
          .faults()
          .forEach(
              fault -> reasons.putIfAbsent(zones ? fault.zone() : fault.vnet(), fault.sentence()));
      reasons.remove("");
    }
    state
        .pending(row)
        .forEach(id ->
            reasons.put(id, "it has been edited in Proxmox, but not applied (Datacenter > SDN)"));
    return reasons;
  }

  @Override
  public Inventory provide(Inventory planned, ObjectReader reader) {
    SortedMap<String, List<String>> bridges =
        bridges(
            row ->
                Objects.requireNonNullElseGet(
                    planned.objects().of(row.word()), () -> reader.values(row)),
            planned);
    var nodes = new TreeMap<>(planned.nodes());
    nodes.replaceAll((_, node) -> node.withBridgesOn(bridges));
    return planned.withNodes(nodes);
  }

  /** Returns the nodes of each vnet whose zone is visible. */
  private static SortedMap<String, List<String>> bridges(
      Function<ClusterCollection, SortedMap<String, SortedMap<String, String>>> objects,
      Inventory inventory) {
    var zones = objects.apply(SdnRows.ZONES);
    var bridges = new TreeMap<String, List<String>>();
    objects
        .apply(SdnRows.VNETS)
        .forEach((vnet, fields) -> {
          Map<String, String> zone = zones.get(fields.getOrDefault("zone", ""));
          if (zone != null) {
            bridges.put(vnet, CollectionField.nodes(zone.get("nodes"), inventory));
          }
        });
    return bridges;
  }

  @Override
  protected CommitOperation operation(
      List<CommitOperation.Write> writes, List<Integer> changing, ObjectReader reader) {
    var vnets = after(SdnRows.VNETS, writes, reader);
    var all = bridges(row -> after(row, writes, reader), reader.inventory());
    var affected = new TreeSet<String>();
    of(SdnRows.VNETS, writes).forEach(vnet -> affected.add(vnet.id()));
    of(SdnRows.SUBNETS, writes).forEach(subnet -> affected.add(SdnRows.SUBNETS.owner(subnet.id())));
    of(SdnRows.ZONES, writes)
        .forEach(zone ->
            vnets.entrySet().stream()
                .filter(vnet -> zone.id().equals(vnet.getValue().get("zone")))
                .forEach(vnet -> affected.add(vnet.getKey())));
    var bridges = new TreeMap<String, List<String>>();
    affected.forEach(vnet -> bridges.put(vnet, all.getOrDefault(vnet, List.of())));
    List<RequiredPrivileges> needs =
        new ArrayList<>(
            List.of(
                RequiredPrivileges.on("/sdn", "apply SDN", "SDN.Allocate"),
                RequiredPrivileges.on(
                    "/sdn/fabrics", "see pending changes", "SDN.Audit", "SDN.Allocate")));
    reader
        .inventory()
        .nodes()
        .keySet()
        .forEach(node ->
            needs.add(
                RequiredPrivileges.on("/nodes/" + node, "check the node's result", "Sys.Audit")));
    return new CommitOperation(KIND, writes, ApiCall.put("/cluster/sdn"), needs, bridges, changing);
  }

  private static Stream<ObjectDifference> of(
      ClusterCollection row, List<CommitOperation.Write> writes) {
    return writes.stream()
        .filter(one -> one.operation().kind().equals(row.kind()))
        .map(ObjectDifference::madeBy);
  }

  private static SortedMap<String, SortedMap<String, String>> after(
      ClusterCollection row, List<CommitOperation.Write> writes, ObjectReader reader) {
    var objects = reader.values(row);
    of(row, writes)
        .forEach(change ->
            objects.compute(change.id(), (_, _) -> change.removes() ? null : change.after()));
    return objects;
  }

  /**
   * Returns the reason why an applied transaction must not be reverted any more; null if it may.
   */
  public static @Nullable String irreversible(CommitOperation commit, ObjectReader reader) {
    List<String> created =
        of(SdnRows.VNETS, commit.writes())
            .filter(one -> one.action() == ChangeAction.CREATE)
            .map(ObjectDifference::id)
            .toList();
    var ignored = new ObjectReview(new ArrayList<>(), new ArrayList<>(), new TreeSet<>());
    return new VnetUsers(ObjectFacts.now(SdnRows.VNETS, reader), ignored)
        .of(created).stream()
            .filter(use -> use.guest().running())
            .map(use -> use.guest().subject() + " uses " + use.card().bridge() + " by now")
            .findFirst()
            .orElse(null);
  }

  /** A zone may need a new bridge, and a reload would activate a node's half-staged changes. */
  @Override
  protected boolean follows(Operation other) {
    return other instanceof NetworkOperation;
  }

  @Override
  protected boolean precedes(CommitOperation commit, Operation other, ObjectReader reader) {
    ObservedGuest guest = reader.inventory().guest(other.vmid());
    List<NetworkCard> cards =
        guest != null && (other instanceof Operation.Migrate || other instanceof Operation.Start)
            ? NetworkCard.of(guest.config())
            : VnetUsers.cardsSetBy(other);
    return cards.stream()
        .anyMatch(card -> card.bridge() != null && commit.bridges().containsKey(card.bridge()));
  }
}
