package pivm.engine.kinds.datacenter.access;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import pivm.engine.model.access.AccessPromise;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.manifest.Promises;
import pivm.engine.model.reference.Link;
import pivm.engine.model.reference.Reference;

/** The objects in a permission's id: its holder, and what its path covers. */
public final class PermissionLinks {
  /** The paths of objects, with the name as the first group, by kind. */
  private static final Map<String, String> PATHS =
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

  /** Returns what a promise about access names. */
  public static Stream<Reference> in(AccessPromise promise) {
    String file = PermissionRows.FAMILY.manifest();
    String target = promise.question().target();
    return Stream.concat(
        promise.named().stream()
            .map(holder ->
                new Reference(
                    Address.NONE,
                    file,
                    Link.loose(holder.type().word() + "s", Promises.LIST),
                    holder.id())),
        target.startsWith("/")
            ? Reference.in(
                Address.NONE,
                file,
                PATHS.entrySet().stream()
                    .map(one -> Link.loose(one.getKey(), Promises.LIST).each(one.getValue()))
                    .toList(),
                Map.of(Promises.LIST, target))
            : Reference.selecting(Address.NONE, file, Promises.LIST, Stream.of(target)));
  }
}
