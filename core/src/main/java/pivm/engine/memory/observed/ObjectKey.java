package pivm.engine.memory.observed;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.ObjectScope;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.sdn.SdnRows;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.operation.RequiredPrivileges;
import pivm.proxmox.GuestType;

/**
 * Names an object whose changes are recorded.
 *
 * @param kind {@code guests}, {@code network}, {@code firewall}, or a collection's word
 * @param id a VMID, {@code NODE/INTERFACE}, a {@link FirewallScope#word}, or an id in the
 *     collection
 */
public record ObjectKey(String kind, String id) implements Comparable<ObjectKey> {
  public static final String FIREWALL = "firewall";
  private static final String GUEST = "guest:";

  public static ObjectKey guest(int vmid) {
    return new ObjectKey(Address.GUESTS, Integer.toString(vmid));
  }

  public static ObjectKey of(FirewallScope owner) {
    return new ObjectKey(FIREWALL, owner.word());
  }

  /** Returns the key of an object in a plan. */
  public static ObjectKey of(Address address) {
    return switch (address.kind()) {
      case Address.NETWORK -> new ObjectKey(Address.NETWORK, address.scope() + "/" + address.id());
      case FIREWALL ->
          new ObjectKey(
              FIREWALL,
              !address.scope().isEmpty()
                  ? "node:" + address.scope()
                  : address.id().startsWith("vnet/")
                      ? address.id().replace('/', ':')
                      : FirewallScope.CLUSTER.word());
      default -> new ObjectKey(address.kind(), address.id());
    };
  }

  public boolean isGuest() {
    return kind.equals(Address.GUESTS);
  }

  /** Returns the VMID of a guest or of its firewall; 0 for other objects. */
  public int vmid() {
    return isGuest()
        ? Integer.parseInt(id)
        : kind.equals(FIREWALL) && id.startsWith(GUEST)
            ? Integer.parseInt(id.substring(GUEST.length()))
            : 0;
  }

  /** Returns null unless the object is a firewall. */
  public @Nullable FirewallScope firewall() {
    return !kind.equals(FIREWALL)
        ? null
        : vmid() > 0 ? FirewallScope.guest(vmid()) : FirewallScope.shared(id);
  }

  /** Names the list in which Proxmox has the object: its kind, and its node if it has one. */
  public String list() {
    ClusterCollection row = isGuest() ? null : ClusterCollections.find(kind);
    return kind.equals(Address.NETWORK)
            || (row != null && row.scope() instanceof ObjectScope.EachNode)
        ? kind + "/" + id.split("/", 2)[0]
        : kind;
  }

  /** Returns what Proxmox requires of those to whom it shows an object with these values. */
  public RequiredPrivileges toSee(Map<String, String> values) {
    if (vmid() > 0) {
      return RequiredPrivileges.on("/vms/" + vmid(), "see it", "VM.Audit");
    }
    Address address = subject().address();
    if (kind.equals(Address.NETWORK)
        && (values.containsValue("bridge")
            || values.containsValue("OVSBridge")
            || address.id().startsWith("vmbr"))) {
      return toSeeBridge("/" + address.id());
    }
    if (kind.equals(SdnRows.VNETS.word()) && values.containsKey("zone")) {
      return RequiredPrivileges.on(
          "/sdn/zones/" + values.get("zone") + "/" + id, "see it", "SDN.Audit", "SDN.Allocate");
    }
    ClusterCollection row =
        id.startsWith("vnet:") && firewall() != null
            ? SdnRows.VNETS
            : ClusterCollections.find(kind);
    return row != null
        ? row.toSee(id)
        : RequiredPrivileges.on(
            address.scope().isEmpty() ? "/" : "/nodes/" + address.scope(), "see it", "Sys.Audit");
  }

  /** See pve-manager, PVE/API2/Network.pm. */
  static RequiredPrivileges toSeeBridge(String below) {
    return RequiredPrivileges.on(
        "/sdn/zones/localnetwork" + below, "see it", "SDN.Audit", "SDN.Use");
  }

  /** True if a call to this path of the API may write the object, which isn't a guest's. */
  public boolean isWrittenAt(String path) {
    FirewallScope owner = firewall();
    if (owner != null) {
      return path.startsWith(owner.path(GuestType.LXC, "") + "/");
    }
    ClusterCollection row = ClusterCollections.find(kind);
    Address address = subject().address();
    String list = row == null ? "/nodes/" + address.scope() + "/network" : row.path(row.owner(id));
    return path.equals(list)
        || (path.startsWith(list + "/")
            && path.replace("%40", "@")
                .endsWith(
                    "/" + (row == null ? address.id() : row.key(id).replace("!", "/token/"))));
  }

  /** Names the object as plans do, but a guest only by its VMID. */
  public Subject subject() {
    FirewallScope owner = firewall();
    if (owner != null) {
      return FirewallOperation.subject(owner);
    }
    if (isGuest()) {
      return Subject.guest(vmid());
    }
    if (kind.equals(Address.NETWORK)) {
      String[] names = id.split("/", 2);
      return Subject.worded(
          Address.network(names[0], names[1]), "interface " + names[1] + " on " + names[0]);
    }
    ClusterCollection row = ClusterCollections.find(kind);
    return row == null ? Subject.plain(kind + " " + id) : row.asSubject(id);
  }

  @Override
  public int compareTo(ObjectKey other) {
    return kind.equals(other.kind) ? id.compareTo(other.id) : kind.compareTo(other.kind);
  }
}
