package pivm.engine.model.manifest.schema;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The fields of a node's network, named as in Proxmox's API (pve-manager, PVE/API2/Network.pm).
 * Both the reader and the JSON schema use them.
 */
public final class NetworkFields {
  static final String IP =
      "(\\d{1,3}(\\.\\d{1,3}){3}|[0-9A-Fa-f:]*:[0-9A-Fa-f:]*(\\d{1,3}(\\.\\d{1,3}){3})?)";
  private static final String IFACE = "[A-Za-z][A-Za-z0-9_]{1,20}([:.]\\d+)?";
  private static final FieldShape.Pattern INTERFACE =
      new FieldShape.Pattern(IFACE, "an interface's name: vmbr0, bond0, nic0, vmbr0.20");
  private static final FieldShape PORTS = FieldShape.Names.words(IFACE, "a valid interface name");
  private static final FieldShape.Pattern ADDRESS = new FieldShape.Pattern(IP, "an IP address");
  private static final FieldShape.Pattern SUBNET =
      new FieldShape.Pattern(IP + "/\\d{1,3}", "an address with its prefix: 10.20.0.11/24");
  private static final FieldShape.Pattern NAME =
      new FieldShape.Pattern(
          "[A-Za-z0-9]([A-Za-z0-9. -]*[A-Za-z0-9])?", "a DNS name, or several with spaces");

  public static final SchemaFields INTERFACE_FIELDS =
      new SchemaFields()
          .plain("iface", INTERFACE, false, "Name of the interface")
          .plain(
              "type",
              new FieldShape.Choice(List.of("bridge", "bond", "eth", "vlan")),
              false,
              "Bridge, bond, physical interface or VLAN; Open vSwitch isn't managed")
          .plain(
              "state",
              new FieldShape.Choice(List.of("present", "absent")),
              false,
              "absent: remove the interface's configuration")
          .plain("cidr", SUBNET, true, "IPv4 address with prefix length")
          .plain("gateway", ADDRESS, true, "IPv4 default gateway")
          .plain("cidr6", SUBNET, true, "IPv6 address with prefix length")
          .plain("gateway6", ADDRESS, true, "IPv6 default gateway")
          .plain("bridge_ports", PORTS, true, "Ports of the bridge")
          .plain("bridge_vlan_aware", new FieldShape.Flag(), true, "true: guests can use VLAN tags")
          .plain(
              "bridge_vids",
              new FieldShape.Pattern(
                  "\\d+(-\\d+)?([ ,;]+\\d+(-\\d+)?)*", "VLAN IDs and ranges: 2 4 100-200"),
              true,
              "VLANs allowed on a VLAN-aware bridge; default: 2-4094")
          .plain(
              "bond_mode",
              new FieldShape.Choice(
                  List.of(
                      "balance-rr",
                      "active-backup",
                      "balance-xor",
                      "broadcast",
                      "802.3ad",
                      "balance-tlb",
                      "balance-alb")),
              false,
              "Bonding mode")
          .plain("slaves", PORTS, false, "Interfaces of the bond")
          .plain("bond-primary", INTERFACE, true, "Preferred interface of an active-backup bond")
          .plain(
              "bond_xmit_hash_policy",
              new FieldShape.Choice(List.of("layer2", "layer2+3", "layer3+4")),
              true,
              "Transmit hash policy for the bond modes balance-xor and 802.3ad")
          .plain("vlan-id", new FieldShape.Whole(1, 4094), false, "VLAN ID")
          .plain("vlan-raw-device", INTERFACE, false, "Parent interface of the VLAN")
          .plain("mtu", new FieldShape.Whole(1280, 65_520), true, "MTU, in bytes")
          .plain("autostart", new FieldShape.Flag(), false, "true: start the interface at boot")
          .plain("comments", new FieldShape.Pattern("[\\s\\S]*", "any text"), true, "A comment")
          .ignoring();

  public static final SchemaFields DNS =
      new SchemaFields()
          .plain("search", NAME, false, "Search domain")
          .plain(
              "servers",
              new FieldShape.Names(FieldShape.Pattern.any("an IP address")),
              false,
              "Up to three DNS servers, in order");

  public static final SchemaFields HOST =
      new SchemaFields()
          .plain("address", ADDRESS, false, "IP address")
          .plain(
              "names",
              new FieldShape.Names(),
              false,
              "Host names, with the fully qualified one first")
          .plain(
              "state",
              new FieldShape.Choice(List.of("present", "absent")),
              false,
              "absent: remove the entry");

  /** Fields that only apply to certain types of interfaces. */
  public static final Map<String, Set<String>> TYPES =
      Map.of(
          "bridge_ports", Set.of("bridge"),
          "bridge_vlan_aware", Set.of("bridge"),
          "bridge_vids", Set.of("bridge"),
          "bond_mode", Set.of("bond"),
          "slaves", Set.of("bond"),
          "bond-primary", Set.of("bond"),
          "bond_xmit_hash_policy", Set.of("bond"),
          "vlan-id", Set.of("vlan"),
          "vlan-raw-device", Set.of("vlan"));

  private NetworkFields() {}
}
