package pivm.engine.model.manifest;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The declared networks of the nodes.
 *
 * @param nodes the networks, by node
 * @param everywhere applies to every node as well; null if not declared
 * @param single a bare list of interfaces, for a cluster with one node; null if not declared
 */
public record DesiredNetwork(
    SortedMap<String, OfNode> nodes, @Nullable OfNode everywhere, @Nullable OfNode single) {
  public static final DesiredNetwork NONE = new DesiredNetwork(new TreeMap<>(), null, null);

  /**
   * The declared network of one node.
   *
   * @param place the start in the text
   * @param dns null if not declared
   */
  public record OfNode(
      Place place, List<DesiredInterface> interfaces, @Nullable Dns dns, List<Host> hosts) {
    public OfNode {
      interfaces = List.copyOf(interfaces);
      hosts = List.copyOf(hosts);
    }

    private OfNode over(OfNode defaults) {
      Map<String, DesiredInterface> merged = new LinkedHashMap<>();
      defaults.interfaces.forEach(one -> merged.put(one.name(), one));
      interfaces.forEach(one -> merged.merge(one.name(), one, (general, own) -> own.over(general)));
      var byAddress = new ArrayList<>(hosts);
      defaults.hosts.stream()
          .filter(one -> hosts.stream().noneMatch(own -> own.address().equals(one.address())))
          .forEach(byAddress::add);
      return new OfNode(
          place,
          List.copyOf(merged.values()),
          dns == null ? defaults.dns : dns.over(defaults.dns),
          byAddress);
    }
  }

  /**
   * The DNS settings of a node.
   *
   * @param search the search domain; null if not declared
   * @param servers the name servers in order, at most three; null if not declared
   */
  public record Dns(@Nullable String search, @Nullable List<String> servers) {
    public Dns {
      servers = servers == null ? null : List.copyOf(servers);
    }

    private Dns over(@Nullable Dns general) {
      return general == null
          ? this
          : new Dns(
              search == null ? general.search : search,
              servers == null ? general.servers : servers);
    }
  }

  /**
   * An entry of a node's {@code /etc/hosts}.
   *
   * @param names empty to remove the entry
   */
  public record Host(Place place, String address, List<String> names) {
    public Host {
      names = List.copyOf(names);
    }

    /** True if Proxmox accepts the name in a hosts file. */
    public static boolean isName(String name) {
      return name.matches("[a-zA-Z0-9.-]+");
    }
  }

  public DesiredNetwork {
    nodes = Collections.unmodifiableSortedMap(new TreeMap<>(nodes));
  }

  public boolean isEmpty() {
    return nodes.isEmpty() && everywhere == null && single == null;
  }

  /** Returns the declared network of a node; null if there is none. */
  public @Nullable OfNode of(String node, SortedSet<String> members) {
    OfNode own = nodes.get(node);
    if (own == null && single != null && members.equals(new TreeSet<>(List.of(node)))) {
      return single;
    }
    if (everywhere == null) {
      return own;
    }
    return own == null ? everywhere : own.over(everywhere);
  }

  /** Passes on each node's own declaration, and the one for every node under the name {@code *}. */
  public void forEach(BiConsumer<String, OfNode> each) {
    nodes.forEach(each);
    if (everywhere != null) {
      each.accept("*", everywhere);
    }
  }
}
