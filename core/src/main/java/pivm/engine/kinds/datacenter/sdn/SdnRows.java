package pivm.engine.kinds.datacenter.sdn;

import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.Family;
import pivm.engine.kinds.collection.FieldFormat;
import pivm.engine.kinds.collection.KeyedShape;
import pivm.engine.kinds.collection.ObjectScope;
import pivm.engine.kinds.collection.SecretForm;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.model.reference.Link;
import pivm.proxmox.config.WordList;

/**
 * Software-defined networks (pve-network, {@code src/PVE/API2/Network/SDN} and each plugin's {@code
 * options}).
 */
public final class SdnRows {
  private static final String AUDIT = "SDN.Audit";
  private static final String ALLOCATE = "SDN.Allocate";
  private static final String NAME = "[A-Za-z][A-Za-z0-9]+";
  private static final String NAME_IN_WORDS = "2 or more letters or digits, a letter first";
  private static final String SHORT_NAME = "[A-Za-z][A-Za-z0-9]{1,7}";
  private static final String SHORT_NAME_IN_WORDS = "a letter followed by 1 to 7 letters or digits";
  private static final String ANY_ZONE = "nodes mtu dns reversedns dnszone ipam ";

  public static final ClusterCollection IPAMS =
      new ClusterCollection("SDN IPAM", "/cluster/sdn/ipams", new KeyedShape("ipam"))
          .listedAs("ipams")
          .example("netbox type=netbox url=https://netbox.example.org/api")
          .keys(NAME, NAME_IN_WORDS)
          .seenWith("/sdn/ipams/{id}", AUDIT, ALLOCATE)
          .changedWith("/sdn/ipams", ALLOCATE)
          .field("type", "Software that manages the addresses")
          .field("url", "Address of its API", SdnValues.URL)
          .field("section", "Number of the section in phpIPAM")
          .field("fingerprint", "SHA-256 fingerprint of its certificate", SdnValues.FINGERPRINT)
          .secret("token", "Token for its API", SecretForm.clear())
          .secretsGoTo("url", "fingerprint")
          .withType("pve", "type")
          .withType("netbox", "url* token* fingerprint")
          .withType("phpipam", "url* token* section* fingerprint")
          .rules(new IpamRules());

  public static final ClusterCollection DNS =
      new ClusterCollection("SDN DNS server", "/cluster/sdn/dns", new KeyedShape("dns"))
          .listedAs("dns")
          .example("pdns type=powerdns url=https://dns.example.org/api/v1/servers/localhost")
          .keys(NAME, NAME_IN_WORDS)
          .seenWith("/sdn/dns/{id}", AUDIT, ALLOCATE)
          .changedWith("/sdn/dns", ALLOCATE)
          .field("type", "Software that registers the guests' names")
          .field("url", "Address of its API", SdnValues.URL)
          .field("ttl", "Lifetime of the records, in seconds")
          .field("reversemaskv6", "Prefix length of the reverse zones for IPv6")
          .field("fingerprint", "SHA-256 fingerprint of its certificate", SdnValues.FINGERPRINT)
          .secret("key", "Key for its API", SecretForm.clear())
          .secretsGoTo("url", "fingerprint")
          .without("reversev6mask");

  public static final ClusterCollection FABRICS =
      new ClusterCollection("SDN fabric", "/cluster/sdn/fabrics/fabric", new KeyedShape("id"))
          .listedAs("fabrics")
          .example("mesh protocol=openfabric ip_prefix=10.9.0.0/24")
          .keys(
              "[A-Za-z0-9]([A-Za-z0-9-]{0,6}[A-Za-z0-9])",
              "2 to 8 letters or digits, with dashes inside")
          .seenWith("/sdn/fabrics/{id}", AUDIT, ALLOCATE)
          .changedWith("/sdn/fabrics", ALLOCATE)
          .field("protocol", "Routing protocol between the nodes; PIVM leaves wireguard alone")
          .field("ip_prefix", "Network of the nodes' IPv4 addresses", SdnValues.prefix(false))
          .field("ip6_prefix", "Network of the nodes' IPv6 addresses (openfabric, bgp)")
          .field("area", "Area, as a number or an IPv4 address (ospf)", SdnValues.AREA)
          .field("hello_interval", "Seconds between hello packets (openfabric)")
          .field("csnp_interval", "Seconds between sequence number packets (openfabric)")
          .field("bfd", "true: failed links are detected with BFD (bgp)")
          .field(
              "redistribute",
              "Other routes to announce, each as source=connected or source=static,route-map=NAME (ospf, bgp)",
              FieldFormat.ANY.unordered())
          .field("route_filter", "Prefix list of the routes that the nodes accept")
          .field("route_map_in", "Route map for received routes (bgp)")
          .field("route_map_out", "Route map for announced routes (bgp)")
          .parts("redistribute", "source")
          .format("ip6_prefix", SdnValues.prefix(true))
          .form("hello_interval", CollectionField.Form.WHOLE)
          .form("csnp_interval", CollectionField.Form.WHOLE)
          .fixed("protocol")
          .staysSet("ip_prefix", "ip6_prefix", "bfd")
          .harmlessOnly()
          .rules(new FabricRules());

  public static final ClusterCollection FABRIC_NODES =
      new ClusterCollection(
              "SDN fabric node", "/cluster/sdn/fabrics/node/{fabric_id}", new FabricNodeShape())
          .under(FABRICS)
          .listedAs("fabric_nodes")
          .example("mesh/pve-1 ip=10.9.0.1 interfaces=name=eno2")
          .keys(SchemaFields.NODE_NAME, "the name of a node")
          .seenWith("/sdn/fabrics/{owner}", AUDIT)
          .changedWith("/sdn/fabrics/{owner}", ALLOCATE)
          .field("ip", "The node's IPv4 address in the fabric")
          .field("ip6", "The node's IPv6 address in the fabric", SdnValues.SPELLED)
          .field(
              "interfaces",
              "Links to the other nodes, each as name=eno2 or name=eno2,ip=10.9.1.0/31",
              SdnValues.SPELLED.unordered())
          .field("asn", "Number of the node's autonomous system (bgp)")
          .parts("interfaces", "name")
          .computed("protocol", "fabric_id", "role")
          .harmlessOnly()
          .links(
              Link.toNodes(Link.ID).optional().each(".+/(.+)"),
              Link.loose(Address.NETWORK, "interfaces.name")
                  .by((id, values) ->
                      Link.part(values.get("interfaces"), "name").stream()
                          .map(name -> id.substring(id.indexOf('/') + 1) + "/" + name)
                          .toList()))
          .rules(new FabricNodeRules());

  public static final ClusterCollection CONTROLLERS =
      new ClusterCollection(
              "SDN controller", "/cluster/sdn/controllers", new KeyedShape("controller"))
          .listedAs("controllers")
          .example("evpn type=evpn asn=65000 peers=10.0.0.1,10.0.0.2")
          .newIds(
              "[A-Za-z][A-Za-z0-9_-]{0,62}[A-Za-z0-9]",
              "2 to 64 letters or digits, a letter first, with dashes inside")
          .seenWith("/sdn/controllers/{id}", AUDIT, ALLOCATE)
          .changedWith("/sdn/controllers", ALLOCATE)
          .field("type", "Routing protocol")
          .field("asn", "Number of the autonomous system (evpn, bgp)")
          .field("peers", "Addresses of the peers (evpn, bgp)", SdnValues.PEERS)
          .field("fabric", "Fabric whose nodes are the peers (evpn)")
          .field("node", "Node that it runs on (bgp, isis)")
          .field("ebgp", "true: the peers are in another autonomous system (bgp)")
          .field("ebgp-multihop", "Most hops to such a peer (evpn, bgp)")
          .field("nodes", "Nodes that it runs on; default: all (evpn)")
          .field("bgp-mode", "Whether its peers are in another autonomous system (evpn)")
          .field(
              "peer-group-name", "Name for its peers, which must differ between controllers (evpn)")
          .field("route-map-in", "Route map for received routes (evpn, bgp)")
          .field("route-map-out", "Route map for announced routes (evpn, bgp)")
          .field("loopback", "Interface with the source address (bgp, isis)")
          .field("isis-domain", "Name of the domain (isis)")
          .field("isis-net", "Network entity title (isis)")
          .field("isis-ifaces", "Interfaces that take part (isis)")
          .links(
              Link.to(FABRICS.word(), "fabric"),
              Link.toNodes("node"),
              Link.toNodes("nodes"),
              interfaces("loopback", "node"),
              interfaces("isis-ifaces", "node"))
          .withType(
              "evpn",
              "asn* peers fabric nodes bgp-mode ebgp-multihop peer-group-name route-map-in route-map-out")
          .withType(
              "bgp",
              "node* asn* peers* bgp-multipath-as-path-relax ebgp ebgp-multihop loopback route-map-in route-map-out")
          .withType("isis", "node* isis-domain* isis-net* isis-ifaces* loopback")
          .harmlessOnly()
          .rules(new ControllerRules())
          .alternatives("peers", "fabric");

  public static final ClusterCollection ZONES =
      new ClusterCollection("SDN zone", "/cluster/sdn/zones", new KeyedShape("zone"))
          .listedAs("zones")
          .example("lab type=simple mtu=1400")
          .keys(SHORT_NAME, SHORT_NAME_IN_WORDS)
          .seenWith("/sdn/zones/{id}", AUDIT, ALLOCATE)
          .changedWith("/sdn/zones", ALLOCATE)
          .field("type", "Kind of zone")
          .field("nodes", "Nodes that have its vnets; default: all")
          .field("bridge", "Bridge that carries the VLANs (vlan, qinq)")
          .field("tag", "Outer VLAN (qinq)")
          .field("vlan-protocol", "Protocol of the outer VLAN (qinq)")
          .field("peers", "Addresses of all nodes (vxlan)", SdnValues.PEERS)
          .field("fabric", "Fabric whose nodes are the peers (vxlan)")
          .field("vxlan-port", "UDP port of the tunnels (vxlan, evpn)")
          .field("controller", "Its controller (evpn)")
          .field("secondary-controllers", "Further controllers that announce its routes (evpn)")
          .field("vrf-vxlan", "VXLAN id for routing between its vnets (evpn)")
          .field("exitnodes", "Nodes that route to the outside (evpn)")
          .field("exitnodes-primary", "The preferred one of these (evpn)")
          .field("advertise-subnets", "true: whole subnets are announced (evpn)")
          .field("rt-import", "Route targets to import, such as 65000:100 (evpn)")
          .field("mac", "MAC address of the gateways; default: random (evpn)", SdnValues.MAC)
          .field("mtu", "MTU of its vnets", SdnValues.MTU)
          .field("ipam", "IPAM that records its addresses; pve is built in")
          .field("dhcp", "DHCP server for its subnets (simple)")
          .field("dns", "DNS server that registers the guests' names")
          .field("reversedns", "DNS server that registers their addresses")
          .field("dnszone", "Domain of these names", SdnValues.DOMAIN)
          .format("rt-import", SdnValues.ROUTE_TARGETS)
          // Proxmox only accepts dnszone in a call that also has dns.
          .alwaysSent("dns")
          .links(
              Link.to(IPAMS.word(), "ipam"),
              Link.to(DNS.word(), "dns"),
              Link.to(DNS.word(), "reversedns"),
              Link.to(FABRICS.word(), "fabric"),
              Link.to(CONTROLLERS.word(), "controller"),
              Link.to(CONTROLLERS.word(), "secondary-controllers"),
              Link.toNodes("nodes"),
              Link.toNodes("exitnodes"),
              Link.toNodes("exitnodes-primary"),
              interfaces("bridge", "nodes"),
              Link.loose("sdn-vnets", "bridge"))
          .format("secondary-controllers", SdnValues.NAMES)
          .withType("simple", ANY_ZONE + "dhcp")
          .withType("vlan", ANY_ZONE + "bridge* bridge-disable-mac-learning")
          .withType("qinq", ANY_ZONE + "bridge* tag* vlan-protocol bridge-disable-mac-learning")
          .withType("vxlan", ANY_ZONE + "peers fabric vxlan-port")
          .withType(
              "evpn",
              ANY_ZONE
                  + "controller* vrf-vxlan* mac+ exitnodes exitnodes-local-routing"
                  + " exitnodes-primary advertise-subnets disable-arp-nd-suppression"
                  + " bridge-disable-mac-learning rt-import vxlan-port secondary-controllers")
          .harmlessOnly(ZoneRules.HARMLESS.toArray(String[]::new))
          .harmlessIfNew(ZoneRules.HARMLESS_IF_NEW::contains)
          .rules(new ZoneRules())
          .alternatives("peers", "fabric");

  public static final ClusterCollection VNETS =
      new ClusterCollection("SDN vnet", "/cluster/sdn/vnets", new KeyedShape("vnet"))
          .listedAs("vnets")
          .example("shop zone=lab alias=Webshop")
          .keys(SHORT_NAME, SHORT_NAME_IN_WORDS)
          .seenWith("/sdn/zones", AUDIT, ALLOCATE)
          .changedWith("/sdn/zones", ALLOCATE)
          .field("zone", "Its zone")
          .field("tag", "Its VLAN or VXLAN id; a simple zone has none")
          .field("vlanaware", "true: guests may use their own VLAN tags")
          .field("isolate-ports", "true: guests on the same node can't reach each other")
          .ownText("alias", "Description", SdnValues.ALIAS)
          .computed("type")
          .links(Link.to(ZONES.word(), "zone"))
          .rules(new VnetRules());

  public static final ClusterCollection SUBNETS =
      new ClusterCollection("SDN subnet", "/cluster/sdn/vnets/{vnet}/subnets", new SubnetShape())
          .under(VNETS)
          .listedAs("subnets")
          .example("shop/10.0.0.0/24 gateway=10.0.0.1")
          .keys("[0-9A-Fa-f:][0-9A-Fa-f:.]+/[0-9]{1,3}", "a network such as 10.0.0.0/24")
          .seenWith("/sdn/zones", AUDIT, ALLOCATE)
          .changedWith("/sdn/zones", ALLOCATE)
          .field("gateway", "Address of the router; in a simple or evpn zone, the nodes take it")
          .field("snat", "true: traffic to the outside gets the node's address")
          .field(
              "dhcp-range",
              "Ranges for DHCP, each as start-address=10.0.0.100,end-address=10.0.0.200",
              SdnValues.RANGES)
          .field("dhcp-dns-server", "Name server that DHCP announces", SdnValues.ADDRESS)
          .field("dnszoneprefix", "Label between a guest's name and the zone's domain")
          .format("gateway", SdnValues.ADDRESS)
          .format("dnszoneprefix", SdnValues.DOMAIN)
          .computed("type", "id", "subnet", "vnet", "zone", "cidr", "network", "mask")
          .rules(new SubnetRules());

  public static final Family FAMILY =
      Family.of(
              "sdn",
              "SDN",
              "docs/guides/network.md",
              IPAMS,
              DNS,
              FABRICS,
              FABRIC_NODES,
              CONTROLLERS,
              ZONES,
              VNETS,
              SUBNETS)
          .committedBy(new SdnCommit())
          .checkedBy(SdnContradictions::in);

  private SdnRows() {}

  /**
   * @param nodes the field that limits an object to some nodes
   */
  private static Link interfaces(String field, String nodes) {
    return Link.loose(Address.NETWORK, field)
        .by((_, values) ->
            WordList.split(values.getOrDefault(nodes, ObjectScope.EVERY_NODE)).stream()
                .flatMap(node ->
                    WordList.split(values.get(field)).stream().map(name -> node + "/" + name))
                .toList());
  }
}
