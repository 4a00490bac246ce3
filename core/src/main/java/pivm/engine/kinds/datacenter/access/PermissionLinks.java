package pivm.engine.kinds.datacenter.access;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.reference.Link;

/** The objects in a permission's id: its holder, and what its path covers. */
public final class PermissionLinks {
  /** The paths of objects, with the name as the first group, by kind. */
  public static final Map<String, String> PATHS =
      Map.ofEntries(
          Map.entry(Address.GUESTS, "(?:/vms/)?([^/]+)"),
          Map.entry(Address.NODES, "/nodes/(.+)"),
          Map.entry("pools", "/pool/(.+)"),
          Map.entry("storages", "/storage/(.+)"),
          Map.entry("groups", "/access/groups/(.+)"),
          Map.entry("realms", "/access/realm/(.+)"),
          Map.entry("pci-mappings", "/mapping/pci/(.+)"),
          Map.entry("usb-mappings", "/mapping/usb/(.+)"),
          Map.entry("directory-mappings", "/mapping/dir/(.+)"),
          Map.entry("cpu-models", "/mapping/cpu/(.+)"),
          Map.entry("sdn-zones", "/sdn/zones/([^/]+).*"),
          Map.entry("sdn-vnets", "/sdn/zones/[^/]+/([^/]+).*"),
          Map.entry("sdn-controllers", "/sdn/controllers/(.+)"),
          Map.entry("sdn-dns-servers", "/sdn/dns/(.+)"),
          Map.entry("sdn-fabrics", "/sdn/fabrics/(.+)"),
          Map.entry("sdn-ipams", "/sdn/ipams/(.+)"));

  /** The objects whose permissions Proxmox deletes with them; a nested pool isn't among them. */
  private static final Set<String> CLEARED = Set.of(Address.GUESTS, "pools", "storages");

  private PermissionLinks() {}

  static Link[] all() {
    List<Link> links =
        new ArrayList<>(
            List.of(
                holder("groups", "([^@:]+):.*"),
                holder("users", "([^:]+@[^:!@]+)(?:![^:@]+)?:.*"),
                holder("tokens", "([^:]+@[^:!@]+![^:@]+):.*"),
                path("pools", "/pool/(.+/.+)")));
    new TreeMap<>(PATHS)
        .forEach((kind, pattern) ->
            links.add(
                CLEARED.contains(kind)
                    ? path(kind, pattern).each("([^/]+)").onRemoval(Link.OnRemoval.TAKES_ALONG)
                    : path(kind, pattern)));
    return links.toArray(Link[]::new);
  }

  private static Link holder(String kind, String pattern) {
    return Link.to(kind, Link.ID).each(pattern).onRemoval(Link.OnRemoval.TAKES_ALONG);
  }

  private static Link path(String kind, String pattern) {
    return Link.loose(kind, "path")
        .by((id, _) -> List.of(PermissionId.of(id).target()))
        .each(pattern);
  }
}
