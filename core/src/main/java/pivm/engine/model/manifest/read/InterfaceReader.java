package pivm.engine.model.manifest.read;

import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DesiredInterface;
import pivm.engine.model.manifest.schema.FieldShape;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.engine.model.manifest.schema.NetworkFields;
import pivm.engine.model.manifest.schema.SchemaField;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.text.JsonTree;
import pivm.proxmox.config.Subnet;

/** Reads one interface of a network manifest. */
final class InterfaceReader {
  private static final Pattern NUMBERED_VLAN = Pattern.compile("(\\S+)\\.(\\d+)");
  private static final Pattern PLAIN_VLAN = Pattern.compile("vlan(\\d+)");
  private static final int LONGEST = 15;
  private static final Set<String> NO_SETTINGS =
      Set.of("iface", "type", "state", SchemaFields.IGNORE);

  /**
   * Additional fields that Proxmox returns when it lists interfaces. They are accepted because an
   * entry may have been copied from that output.
   */
  private static final Set<String> LISTED =
      Set.of(
          "active",
          "address",
          "address6",
          "altnames",
          "bond_miimon",
          "bridge_fd",
          "bridge_stp",
          "exists",
          "families",
          "method",
          "method6",
          "netmask",
          "netmask6",
          "options",
          "options6",
          "priority");

  /** Interface types that PIVM doesn't manage. */
  private static final Pattern FOREIGN =
      Pattern.compile("OVS\\w+|alias|dummy|fabric|vnet|vxlan|unknown|loopback");

  private final Findings findings;
  private final JsonTree.Obj entry;
  private final SequencedMap<String, JsonTree.Member> members;
  private final FieldReader reader;
  private final SortedMap<String, String> set = new TreeMap<>();
  private final TreeSet<String> unset = new TreeSet<>();

  InterfaceReader(Findings findings, JsonTree.Obj entry) {
    this.findings = findings;
    this.entry = entry;
    this.members =
        new MemberCheck(findings)
            .read(entry, name -> unknown(name, NetworkFields.INTERFACE_FIELDS));
    this.reader = new FieldReader(findings, NetworkFields.INTERFACE_FIELDS, "");
  }

  private static @Nullable String unknown(String name, SchemaFields fields) {
    if (fields.find(name) != null || LISTED.contains(name)) {
      return null;
    }
    return switch (name) {
      case "bond_slaves", "bond-slaves" ->
          name + " is called slaves in Proxmox's API; use that name instead";
      case "post-up",
          "post_up",
          "pre-up",
          "pre_up",
          "up",
          "post-down",
          "post_down",
          "pre-down",
          "pre_down",
          "down" ->
          "Proxmox's API can't set " + name + "; " + NetworkReader.HOOKS;
      default ->
          name.startsWith("ovs_")
              ? name + " belongs to Open vSwitch, which PIVM doesn't manage; remove it"
              : "unknown field " + name + NearestName.hint(name, fields.names());
    };
  }

  /** Returns true and adds a warning if the entry has a type that PIVM doesn't manage. */
  private static boolean isForeign(JsonTree.Obj entry, Findings findings) {
    JsonTree.Member type = entry.find("type");
    String text = type == null ? null : type.value().scalar();
    if (type == null || text == null || !FOREIGN.matcher(text).matches()) {
      return false;
    }
    findings.warning(
        type.value().start(),
        "type is "
            + text
            + (text.startsWith("OVS") ? "; Open vSwitch" : "; such an interface")
            + " is left unchanged");
    return true;
  }

  /** Returns null if there is an error, or if PIVM doesn't manage the interface. */
  static @Nullable DesiredInterface read(Findings findings, JsonTree.Obj entry) {
    return isForeign(entry, findings) ? null : new InterfaceReader(findings, entry).read();
  }

  private @Nullable DesiredInterface read() {
    int before = findings.errors();
    JsonTree.Member nameMember = required("iface", "write the interface's name");
    String name = reader.text(nameMember);
    boolean absent = "absent".equals(reader.choice(members.get("state")));
    JsonTree.Member typeMember =
        absent ? members.get("type") : required("type", "write bridge, bond, eth or vlan");
    String type = reader.choice(typeMember);
    if (name != null && nameMember != null) {
      name(name, nameMember);
    }
    members.values().forEach(member -> field(member, type));
    address("", "cidr");
    address("6", "cidr6");
    leftAsItIs();
    Set<String> ignored =
        reader.ignored(
            members.get(SchemaFields.IGNORE),
            NetworkFields.INTERFACE_FIELDS.names().stream()
                .filter(one -> !NO_SETTINGS.contains(one))
                .toList());
    if (absent) {
      rejectFieldsIfAbsent();
    } else if (name != null && type != null) {
      together(name, type);
    }
    return findings.errors() > before || name == null
        ? null
        : new DesiredInterface(
            findings.source().place(entry.start()), name, type, absent, set, unset, ignored);
  }

  private JsonTree.@Nullable Member required(String name, String hint) {
    JsonTree.Member member = members.get(name);
    if (member == null) {
      findings.error(entry.start(), name + " is missing; " + hint);
    }
    return member;
  }

  /**
   * Accepts separate address and netmask fields if they match the {@code cidr} field, because
   * Proxmox prints both forms.
   */
  private void address(String suffix, String cidr) {
    JsonTree.Member member = members.get("address" + suffix);
    String address = member == null ? null : member.value().scalar();
    if (member == null || address == null || address.isEmpty()) {
      return;
    }
    JsonTree.Member maskMember = members.get("netmask" + suffix);
    String mask = maskMember == null ? null : maskMember.value().scalar();
    if (mask == null && address.indexOf('/') < 0 && !set.containsKey(cidr)) {
      findings.error(
          member.start(), "netmask" + suffix + " is missing; write " + cidr + ": ADDRESS/PREFIX");
      return;
    }
    String text = mask == null || address.indexOf('/') >= 0 ? address : address + "/" + mask;
    String declared = set.get(cidr);
    if (text.indexOf('/') < 0 && declared != null) {
      text += declared.substring(declared.indexOf('/'));
    }
    String subnet = subnet(member, text, suffix.equals("6"));
    if (subnet != null && declared != null && !subnet.equals(declared)) {
      findings.error(
          member.start(), cidr + " is " + declared + ", but address and netmask specify " + subnet);
    } else if (subnet != null && !unset.contains(cidr)) {
      set.put(cidr, subnet);
    }
  }

  /** Proxmox's API can't set these fields, so they are ignored. */
  private void leftAsItIs() {
    for (String name : List.of("method", "method6", "options", "options6")) {
      JsonTree.Member member = members.get(name);
      String text = member == null ? null : member.value().scalar();
      if (member != null && !"static".equals(text) && !"manual".equals(text)) {
        findings.warning(
            member.start(), name + " can't be set through Proxmox's API and is left unchanged");
      }
    }
  }

  /** The kernel's limit for interface names (linux, include/uapi/linux/if.h, IFNAMSIZ). */
  private void name(String name, JsonTree.Member member) {
    if (name.length() > LONGEST) {
      findings.error(
          member.value().start(),
          "iface has " + name.length() + " characters; the kernel's limit is " + LONGEST);
    }
  }

  private void field(JsonTree.Member member, @Nullable String type) {
    String name = member.name();
    SchemaField field = NetworkFields.INTERFACE_FIELDS.find(name);
    if (field == null || NO_SETTINGS.contains(name)) {
      return;
    }
    Set<String> types = NetworkFields.TYPES.get(name);
    if (type != null && types != null && !types.contains(type)) {
      findings.error(
          member.start(), name + " only applies to a " + types.iterator().next() + "; remove it");
      return;
    }
    if (member.value() instanceof JsonTree.Null) {
      if (field.nullable()) {
        unset.add(name);
      } else {
        findings.error(member.value().start(), name + " is null; leave it out");
      }
      return;
    }
    String value = value(member, field.shape());
    if (value != null) {
      set.put(name, value);
    }
  }

  private @Nullable String value(JsonTree.Member member, FieldShape shape) {
    return switch (shape) {
      case FieldShape.Choice _ -> reader.choice(member);
      case FieldShape.Whole _ -> {
        Integer number = reader.integer(member);
        yield number == null ? null : number.toString();
      }
      case FieldShape.Flag _ -> {
        Boolean flag = reader.flag(member);
        yield flag == null ? null : flag ? "1" : "0";
      }
      case FieldShape.Names _ -> names(member);
      default -> text(member);
    };
  }

  private @Nullable String names(JsonTree.Member member) {
    String text = member.value().scalar();
    var names = new TreeSet<>(reader.names(text != null && text.isBlank() ? null : member));
    names.remove("none");
    return String.join(" ", names);
  }

  private @Nullable String text(JsonTree.Member member) {
    String written = member.value().scalar();
    boolean dotted =
        written != null
            && member.name().startsWith("cidr")
            && !written.equals(Subnet.withPrefixLength(written));
    String text = dotted ? written : reader.text(member);
    if (text == null) {
      return null;
    }
    boolean six = member.name().endsWith("6");
    return switch (member.name()) {
      case "cidr", "cidr6" -> subnet(member, text, six);
      case "gateway", "gateway6" -> {
        String address = Subnet.address(text);
        if (address == null || (address.indexOf(':') >= 0) != six) {
          findings.error(
              member.value().start(),
              member.name() + " is '" + text + "'; use an " + family(six) + " address");
        }
        yield address;
      }
      default -> text;
    };
  }

  private @Nullable String subnet(JsonTree.Member member, String text, boolean six) {
    Subnet subnet = Subnet.parse(Subnet.withPrefixLength(text));
    if (subnet == null || subnet.isV6() != six) {
      findings.error(
          member.value().start(),
          member.name() + " is '" + text + "'; use an " + family(six) + " address with its prefix");
      return null;
    }
    return subnet.toString();
  }

  private static String family(boolean six) {
    return six ? "IPv6" : "IPv4";
  }

  private void rejectFieldsIfAbsent() {
    for (String name : set.keySet()) {
      JsonTree.Member member = members.get(name);
      if (member != null) {
        findings.error(member.start(), name + " has no effect when state is absent; remove it");
      }
    }
  }

  private void together(String name, String type) {
    if (type.equals("bond") && !name.matches("bond\\d+")) {
      findings.error(
          at("iface"),
          "a bond must be named bond0, bond1 and so on, because Proxmox recognizes bonds by"
              + " name");
    }
    if (type.equals("vlan")) {
      vlan(name);
    }
    if (!set.getOrDefault("bridge_vlan_aware", "1").equals("1") && set.containsKey("bridge_vids")) {
      findings.error(
          at("bridge_vids"), "bridge_vids only applies to a VLAN-aware bridge; remove it");
    }
    String mode = set.get("bond_mode");
    if (mode != null && !mode.equals("active-backup")) {
      idle("bond-primary", "active-backup");
    }
    if (mode != null && !Set.of("balance-xor", "802.3ad").contains(mode)) {
      idle("bond_xmit_hash_policy", "balance-xor and 802.3ad");
    }
    gateway("cidr", "gateway");
    gateway("cidr6", "gateway6");
  }

  /**
   * Proxmox lists this setting if the interfaces file contains it, but drops the setting when
   * rewriting the file.
   */
  private void idle(String name, String modes) {
    if (set.remove(name) != null) {
      findings.warning(at(name), name + " only applies to " + modes + " and has no effect here");
    }
  }

  private void gateway(String cidr, String gateway) {
    String subnet = set.get(cidr);
    String router = set.get(gateway);
    Subnet own = subnet == null ? null : Subnet.parse(subnet);
    if (router == null || own == null) {
      return;
    }
    if (router.equals(own.address())) {
      findings.error(at(gateway), gateway + " " + router + " is the interface's own address");
    } else if (!own.holds(router) && !router.startsWith("fe80:")) {
      findings.error(at(gateway), gateway + " " + router + " is not in " + own);
    }
  }

  /** Derives the VLAN from the name as Proxmox does (pve-common, src/PVE/Network/Interfaces.pm). */
  private void vlan(String name) {
    Matcher numbered = NUMBERED_VLAN.matcher(name);
    Matcher plain = PLAIN_VLAN.matcher(name);
    if (numbered.matches()) {
      agrees("vlan-raw-device", numbered.group(1));
      agrees("vlan-id", numbered.group(2));
      return;
    }
    required("vlan-raw-device", "write the VLAN's parent interface");
    if (plain.matches()) {
      agrees("vlan-id", plain.group(1));
    } else {
      required("vlan-id", "write the VLAN ID");
    }
  }

  private void agrees(String field, String implied) {
    String value = set.putIfAbsent(field, implied);
    if (value != null && !value.equals(implied)) {
      findings.error(
          at(field), field + " is " + value + ", but the interface name implies " + implied);
    }
    if (field.equals("vlan-id") && (implied.length() > 4 || Integer.parseInt(implied) > 4094)) {
      findings.error(
          at("iface"),
          "the interface name implies VLAN " + implied + ", but valid IDs are 1 to 4094");
    }
  }

  private int at(String field) {
    JsonTree.Member member = members.get(field);
    return member == null ? entry.start() : member.start();
  }
}
