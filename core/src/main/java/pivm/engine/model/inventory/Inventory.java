package pivm.engine.model.inventory;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.access.AccessState;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.proxmox.config.GuestConfig;

/**
 * The observed state of a cluster.
 *
 * @param guests the guests of all nodes by VMID, of both types, managed or not
 * @param unknown parts that could not be read; anything that depends on them is reported as
 *     unknown, not as missing
 * @param uses volumes used by each guest; null if they weren't read; they are only needed when
 *     volumes are removed
 * @param hosting the facts that determine where guests can run, as far as they were read
 * @param objects the objects of collections, as far as they were read
 * @param access who may do what; null if it wasn't read
 */
public record Inventory(
    Cluster cluster,
    SortedMap<String, Node> nodes,
    SortedMap<Integer, ObservedGuest> guests,
    SortedMap<String, Storage> storages,
    AccessRights rights,
    List<UnreadPart> unknown,
    @Nullable VolumeUses uses,
    HostingFacts hosting,
    ClusterObjects objects,
    @Nullable AccessState access) {
  public Inventory {
    nodes = Collections.unmodifiableSortedMap(new TreeMap<>(nodes));
    guests = Collections.unmodifiableSortedMap(new TreeMap<>(guests));
    storages = Collections.unmodifiableSortedMap(new TreeMap<>(storages));
    unknown = List.copyOf(unknown);
  }

  public Inventory(
      Cluster cluster,
      SortedMap<String, Node> nodes,
      SortedMap<Integer, ObservedGuest> guests,
      SortedMap<String, Storage> storages,
      AccessRights rights,
      List<UnreadPart> unknown) {
    this(
        cluster,
        nodes,
        guests,
        storages,
        rights,
        unknown,
        null,
        HostingFacts.UNREAD,
        ClusterObjects.UNREAD,
        null);
  }

  public @Nullable ObservedGuest guest(int vmid) {
    return guests.get(vmid);
  }

  /** Returns those of the guests that exist, in the order given. */
  public List<ObservedGuest> existing(Collection<Integer> vmids) {
    return vmids.stream().map(this::guest).filter(Objects::nonNull).toList();
  }

  /** Returns null if the guest doesn't exist, or its config wasn't read. */
  public @Nullable GuestConfig config(int vmid) {
    ObservedGuest guest = guest(vmid);
    return guest == null ? null : guest.config();
  }

  /** Returns true if a guest with this VMID would be visible to the user. */
  public boolean wouldShow(int vmid) {
    return rights.has("/vms/" + vmid, "VM.Audit");
  }

  public @Nullable Node node(String name) {
    return nodes.get(name);
  }

  /** Returns null if no storage is named, or an unknown one. */
  public @Nullable Storage storage(@Nullable String id) {
    return id == null ? null : storages.get(id);
  }

  /** Returns null if the disk is on no storage, or on an unknown one. */
  public @Nullable Storage storageOf(GuestDisk disk) {
    return storage(disk.storage());
  }

  /** Returns the IDs of the storages that each of the nodes has. */
  public SortedMap<String, SortedSet<String>> storagesOn(Collection<String> names) {
    var ids = new TreeMap<String, SortedSet<String>>();
    for (String node : names) {
      var here = new TreeSet<String>();
      storages.values().stream()
          .filter(storage -> storage.onNode(node))
          .forEach(storage -> here.add(storage.id()));
      ids.put(node, here);
    }
    return ids;
  }

  /** Returns the volumes of all listings that were read. */
  public Stream<Storage.Volume> volumes() {
    return storages.values().stream()
        .flatMap(storage -> storage.volumes().values().stream())
        .flatMap(held -> held.values().stream());
  }

  /** Replaces the parts that a plan can change. */
  public Inventory with(
      Cluster other,
      SortedMap<String, Node> otherNodes,
      SortedMap<Integer, ObservedGuest> otherGuests,
      SortedMap<String, Storage> otherStorages,
      HostingFacts otherHosting) {
    return new Inventory(
        other,
        otherNodes,
        otherGuests,
        otherStorages,
        rights,
        unknown,
        uses,
        otherHosting,
        objects,
        access);
  }

  public Inventory withCluster(Cluster other) {
    return new Inventory(
        other, nodes, guests, storages, rights, unknown, uses, hosting, objects, access);
  }

  public Inventory withNodes(SortedMap<String, Node> others) {
    return new Inventory(
        cluster, others, guests, storages, rights, unknown, uses, hosting, objects, access);
  }

  public Inventory withStorages(SortedMap<String, Storage> read) {
    return new Inventory(
        cluster, nodes, guests, read, rights, unknown, uses, hosting, objects, access);
  }

  public Inventory withGuests(SortedMap<Integer, ObservedGuest> read) {
    return new Inventory(
        cluster, nodes, read, storages, rights, unknown, uses, hosting, objects, access);
  }

  public Inventory withUnknown(List<UnreadPart> unseen) {
    return new Inventory(
        cluster, nodes, guests, storages, rights, unseen, uses, hosting, objects, access);
  }

  public Inventory withUses(@Nullable VolumeUses read) {
    return new Inventory(
        cluster, nodes, guests, storages, rights, unknown, read, hosting, objects, access);
  }

  public Inventory withHosting(HostingFacts read) {
    return new Inventory(
        cluster, nodes, guests, storages, rights, unknown, uses, read, objects, access);
  }

  public Inventory withObjects(ClusterObjects read) {
    return new Inventory(
        cluster, nodes, guests, storages, rights, unknown, uses, hosting, read, access);
  }

  public Inventory withAccess(@Nullable AccessState read) {
    return new Inventory(
        cluster, nodes, guests, storages, rights, unknown, uses, hosting, objects, read);
  }

  public Inventory withRights(AccessRights others) {
    return new Inventory(
        cluster, nodes, guests, storages, others, unknown, uses, hosting, objects, access);
  }

  /** Returns null if the firewall wasn't read. */
  public @Nullable FirewallState firewall() {
    return objects.firewall();
  }

  public Inventory withFirewall(@Nullable FirewallState read) {
    return withObjects(objects.withFirewall(read));
  }

  /** Returns true if the node exists and is online, which means that its data is current. */
  public boolean online(String name) {
    Node node = nodes.get(name);
    return node != null && node.online();
  }

  /** Returns why nothing can run in a guest now; null if it can. */
  public @Nullable String whyNotRunning(ObservedGuest guest) {
    if (!online(guest.node())) {
      return "its node " + guest.node() + " is offline";
    }
    return guest.running()
        ? null
        : guest.template() ? "it is a template" : "it is " + guest.power().word();
  }

  public List<String> onlineNodes() {
    return nodes.keySet().stream().filter(this::online).toList();
  }

  /** Returns a node to ask about the whole cluster; an empty name if none is online. */
  public String firstOnlineNode() {
    return nodes.keySet().stream().filter(this::online).findFirst().orElse("");
  }

  /**
   * Names a guest, even if it doesn't exist yet.
   *
   * @param entry its manifest entry; null if there is none
   */
  public Subject subject(int vmid, @Nullable DesiredGuest entry) {
    ObservedGuest guest = guest(vmid);
    return guest != null
        ? guest.asSubject()
        : entry != null ? entry.asSubject() : Subject.guest(vmid);
  }
}
