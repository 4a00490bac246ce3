package pivm.engine.kinds.datacenter.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.kinds.collection.ObjectRunChanges;
import pivm.engine.kinds.network.HostsFile;
import pivm.engine.kinds.network.NodeNetwork;
import pivm.engine.model.manifest.DesiredNetwork;
import pivm.engine.model.manifest.Place;
import pivm.engine.model.plan.UndoRemainder;
import pivm.proxmox.InterfaceEntry;
import pivm.proxmox.config.Subnet;
import pivm.proxmox.json.Json;

/** Protects the names in a hosts file that the node itself needs. */
final class HostsRules implements CollectionRules {
  /** True for the lines that the installer writes. */
  @Override
  public boolean isBuiltIn(String id, Json.Obj seen) {
    return seen.text("names", "")
        .lines()
        .anyMatch(name ->
            name.matches("localhost|ip6-(loopback|local(host|net)|mcastprefix|all[a-z]+)")
                || name.equalsIgnoreCase(NodeRows.HOSTS.owner(id)));
  }

  @Override
  public List<String> faults(DesiredObject entry) {
    String written = NodeRows.HOSTS.key(entry.id());
    return Subnet.address(written) == null ? List.of(written + " is not an IP address") : List.of();
  }

  @Override
  public String normalId(String id) {
    int start = id.indexOf('/') + 1;
    String address = id.substring(start);
    return Subnet.address(address) == null
        ? id
        : id.substring(0, start) + Subnet.shortened(address);
  }

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    if (!review.obstacles().isEmpty()) {
      return;
    }
    String node = NodeRows.HOSTS.owner(change.id());
    String address = HostsFile.normal(NodeRows.HOSTS.key(change.id()));
    HostsFile now = HostsShape.before(change, facts);
    HostsFile next = HostsShape.after(now, change);
    Optional.ofNullable(next.problem()).ifPresent(review::block);
    if (address.equals("127.0.0.1")
        && now.addresses("localhost").contains(address)
        && !next.addresses("localhost").contains(address)) {
      review.block("Proxmox's services need the name localhost; keep it");
    }
    if (!now.addresses(node).equals(next.addresses(node))) {
      List<String> own =
          NodeNetwork.of(facts.reader().call(InterfaceEntry.call(node)), null).addresses();
      Optional.ofNullable(now.ownNameProblem(next, node, own::contains)).ifPresent(review::block);
      if (next.addresses(node).contains(address) && !own.contains(address)) {
        review.block(
            node
                + " doesn't have the address "
                + address
                + ", and Proxmox finds its own address by this name");
      }
      review.risk("change the address by which {} finds itself", node);
    }
    // Corosync's links may be given by name.
    for (String peer : facts.inventory().nodes().keySet()) {
      List<String> known = now.addresses(peer);
      if (!peer.equals(node) && !known.isEmpty() && !known.equals(next.addresses(peer))) {
        review.risk("change the address by which " + node + " finds {}", peer);
      }
    }
  }

  @Override
  public Map<String, Place> inNetwork(Supplier<DesiredNetwork> network) {
    var places = new TreeMap<String, Place>();
    network
        .get()
        .forEach((node, own) ->
            own.hosts()
                .forEach(host ->
                    places.put(
                        NodeRows.HOSTS.id(node, Subnet.shortened(host.address())), host.place())));
    return places;
  }

  @Override
  public List<UndoRemainder> lasting(ObjectRunChanges done) {
    return done.lostIfRemoved(
        "its line returns at the end of /etc/hosts, because its position isn't stored in the history",
        "the order only matters if another line has one of its names");
  }

  @Override
  public List<String> warnings(ObjectDifference change, ObjectFacts then) {
    ClusterCollection row = NodeRows.HOSTS;
    String node = row.owner(change.id());
    String address = row.key(change.id());
    List<String> warnings =
        new ArrayList<>(
            HostsShape.file(row.path(node), then.reader()).rewrites(address, !change.removes()));
    List<String> names = HostsShape.names(change.after());
    then.objects()
        .forEach((id, values) -> {
          // It is usual for a name to have both an IPv4 and an IPv6 address.
          if (!id.equals(change.id())
              && id.contains(":") == address.contains(":")
              && row.owner(id).equals(node)) {
            HostsShape.names(values).stream()
                .filter(name -> names.stream().anyMatch(name::equalsIgnoreCase))
                .findFirst()
                .ifPresent(name ->
                    warnings.add(
                        "the name "
                            + name
                            + " also stands for "
                            + row.key(id)
                            + ", so programs may use either address"));
          }
        });
    return warnings;
  }
}
