package pivm.engine.model.manifest.read;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DesiredInterface;
import pivm.engine.model.manifest.DesiredNetwork;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.Place;
import pivm.engine.model.manifest.schema.NetworkFields;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.text.JsonTree;
import pivm.proxmox.config.Subnet;

/** Reads the manifests of the nodes' networks. All errors are reported at once. */
public final class NetworkReader {
  /** ifupdown2 runs the scripts in these folders for each interface. */
  public static final String HOOKS =
      "for a command such as post-up, declare a script in /etc/network/if-up.d (or if-down.d) among the nodes' files, with mode 0755; it finds the interface's name in $IFACE";

  private static final List<String> NODE = List.of("interfaces", "dns", "hosts");
  private static final Pattern NAME = Pattern.compile(SchemaFields.NODE_NAME);

  private final Findings found;
  private final SortedMap<String, DesiredNetwork.OfNode> nodes = new TreeMap<>();
  private DesiredNetwork.@Nullable OfNode common;
  private DesiredNetwork.@Nullable OfNode single;

  private NetworkReader(Findings found) {
    this.found = found;
  }

  /** Reads one manifest. */
  public static ReadManifest<DesiredNetwork> read(String file, String text) {
    return ReadManifest.of(
        file,
        text,
        () -> DesiredNetwork.NONE,
        (tree, found) -> {
          var reader = new NetworkReader(found);
          reader.readRoot(tree);
          return new DesiredNetwork(reader.nodes, reader.common, reader.single);
        });
  }

  private void readRoot(JsonTree tree) {
    switch (tree) {
      case JsonTree.Arr list -> {
        if (!list.elements().isEmpty()) {
          single = new DesiredNetwork.OfNode(place(list), interfaces(list, ""), null, List.of());
        }
      }
      case JsonTree.Obj object -> object(object);
      default ->
          found.wrong(
              tree,
              "the manifest",
              "write {\"nodes\": {\"NODE\": […]}}, or a list of interfaces for a single" + " node");
    }
  }

  private Place place(JsonTree tree) {
    return found.source().place(tree.start());
  }

  private void object(JsonTree.Obj object) {
    if (new MemberCheck(found).isLoneEntry(object, "nodes", "iface")) {
      return;
    }
    JsonTree.Member member =
        new MemberCheck(found).read(object, List.of("nodes"), "$schema").get("nodes");
    if (member == null) {
      found.error(object.start(), "nodes is missing; write \"nodes\": {}");
    } else if (member.value() instanceof JsonTree.Obj map) {
      new MemberCheck(found).read(map, NetworkReader::notANode).values().forEach(this::node);
    } else {
      found.wrong(member.value(), "nodes", "it must be an object: {\"NODE\": […]}");
    }
  }

  private static @Nullable String notANode(String name) {
    return name.equals("*") || NAME.matcher(name).matches()
        ? null
        : "'" + name + "' is not a valid node name; write a node name, or * for every node";
  }

  private void node(JsonTree.Member member) {
    String node = member.name();
    String where = node.equals("*") ? " on every node" : " on " + node;
    if (member.value() instanceof JsonTree.Obj one
        && new MemberCheck(found).isLoneEntry(one, "interfaces", "iface")) {
      return;
    }
    DesiredNetwork.OfNode read =
        switch (member.value()) {
          case JsonTree.Arr list ->
              new DesiredNetwork.OfNode(place(list), interfaces(list, where), null, List.of());
          case JsonTree.Obj parts -> parts(parts, where);
          default -> null;
        };
    if (read == null) {
      found.wrong(
          member.value(),
          node,
          "it must be a list of interfaces, or {\"interfaces\": […], \"dns\": {…}, \"hosts\":"
              + " […]}");
    } else if (node.equals("*")) {
      common = read;
      noAddresses(read);
    } else {
      nodes.put(node, read);
    }
  }

  private void noAddresses(DesiredNetwork.OfNode read) {
    for (DesiredInterface one : read.interfaces()) {
      for (String key : List.of("cidr", "cidr6")) {
        if (one.set().containsKey(key)) {
          found.add(
              Finding.error(
                  one.place(),
                  one.name() + " on every node",
                  key
                      + " would give every node the same address; set a separate address under each node's name"));
        }
      }
    }
  }

  private DesiredNetwork.OfNode parts(JsonTree.Obj object, String where) {
    Map<String, JsonTree.Member> members = new MemberCheck(found).read(object, NODE);
    JsonTree.Member list = members.get("interfaces");
    List<DesiredInterface> interfaces = List.of();
    if (list != null && list.value() instanceof JsonTree.Arr array) {
      interfaces = interfaces(array, where);
    } else if (list != null) {
      found.wrong(list.value(), "interfaces", "it must be a list");
    }
    return new DesiredNetwork.OfNode(
        place(object),
        interfaces,
        dns(members.get("dns"), where),
        hosts(members.get("hosts"), where));
  }

  private List<DesiredInterface> interfaces(JsonTree.Arr list, String where) {
    List<DesiredInterface> read = new ArrayList<>();
    Map<String, Place> names = new HashMap<>();
    for (JsonTree element : list.elements()) {
      if (!(element instanceof JsonTree.Obj entry)) {
        found.wrong(element, "an interface", "it must be an object");
        continue;
      }
      JsonTree.Member name = entry.find("iface");
      String text = name == null ? null : name.value().scalar();
      found.setSubject((text == null ? "an interface" : text) + where);
      DesiredInterface one = InterfaceReader.read(found, entry);
      if (text != null && name != null) {
        Place first = names.putIfAbsent(text, place(entry));
        if (first != null) {
          found.error(
              name.start(), text + " is already declared on line " + first.line() + "; remove one");
        }
      }
      found.setSubject("");
      if (one != null) {
        read.add(one);
      }
    }
    return read;
  }

  private DesiredNetwork.@Nullable Dns dns(JsonTree.@Nullable Member member, String where) {
    if (member == null) {
      return null;
    }
    if (!(member.value() instanceof JsonTree.Obj object)) {
      found.wrong(member.value(), "dns", "it must be an object");
      return null;
    }
    found.setSubject("dns" + where);
    var members = new MemberCheck(found).read(object, NetworkFields.DNS, "dns.");
    var reader = new FieldReader(found, NetworkFields.DNS, "dns.");
    String search = reader.text(members.get("search"));
    JsonTree.Member list = members.get("servers");
    List<String> servers = list == null ? null : addresses(list, reader.names(list));
    found.setSubject("");
    return new DesiredNetwork.Dns(search, servers);
  }

  private List<String> addresses(JsonTree.Member member, List<String> texts) {
    List<String> servers = new ArrayList<>();
    int before = found.errors();
    for (String text : texts) {
      String address = Subnet.address(text);
      if (address == null) {
        found.error(
            member.value().start(), "dns.servers contains '" + text + "'; use only IP addresses");
      } else if (!servers.contains(address)) {
        servers.add(address);
      }
    }
    if (found.errors() == before && (servers.isEmpty() || servers.size() > 3)) {
      found.error(
          member.value().start(),
          "dns.servers has " + servers.size() + " servers; specify one to three");
    }
    return servers;
  }

  private List<DesiredNetwork.Host> hosts(JsonTree.@Nullable Member member, String where) {
    List<DesiredNetwork.Host> hosts = new ArrayList<>();
    if (member == null) {
      return hosts;
    }
    if (!(member.value() instanceof JsonTree.Arr list)) {
      found.wrong(member.value(), "hosts", "it must be a list");
      return hosts;
    }
    found.setSubject("hosts" + where);
    for (JsonTree element : list.elements()) {
      DesiredNetwork.Host host = host(element);
      if (host == null) {
        continue;
      }
      if (hosts.stream().anyMatch(other -> other.address().equals(host.address()))) {
        found.error(
            element.start(), host.address() + " is listed twice; merge its names into one entry");
      }
      hosts.add(host);
    }
    found.setSubject("");
    return hosts;
  }

  private DesiredNetwork.@Nullable Host host(JsonTree element) {
    if (!(element instanceof JsonTree.Obj entry)) {
      found.wrong(element, "an entry", "write {\"address\": …, \"names\": […]}");
      return null;
    }
    var members = new MemberCheck(found).read(entry, NetworkFields.HOST, "");
    var reader = new FieldReader(found, NetworkFields.HOST, "");
    JsonTree.Member addressMember = members.get("address");
    String written = reader.text(addressMember);
    String address = written == null ? null : Subnet.address(written);
    if (address == null) {
      found.error(entry.start(), "address is missing or invalid; specify an IP address");
      return null;
    }
    boolean absent = "absent".equals(reader.choice(members.get("state")));
    List<String> names = new ArrayList<>();
    JsonTree.Member list = members.get("names");
    for (String text : reader.names(list)) {
      names.addAll(List.of(text.trim().split("\\s+")));
    }
    for (String name : Set.copyOf(names)) {
      if (!DesiredNetwork.Host.isName(name)) {
        found.error(entry.start(), "'" + name + "' is not a valid host name");
      }
    }
    if (absent != names.isEmpty()) {
      found.error(
          entry.start(),
          absent ? "names has no effect when state is absent; remove it" : "names is missing");
    }
    return new DesiredNetwork.Host(place(entry), address, names);
  }
}
