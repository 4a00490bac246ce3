package pivm.engine.kinds.datacenter.sdn;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/**
 * Reads how far the configured objects are in effect. Proxmox's plain lists include unapplied
 * edits.
 */
public record SdnState(ObjectReader reader) {
  static ApiCall withPending(String path) {
    return ApiCall.get(path).with("pending", "1");
  }

  /** Names the objects that have been edited, but not applied. */
  public List<String> pending() {
    return Stream.concat(
            SdnRows.FAMILY.rows().stream()
                .filter(SdnRows.FAMILY.commit()::covers)
                .flatMap(row -> pending(row).stream().map(row::subject)),
            RouteFilter.pending(reader))
        .toList();
  }

  List<String> pending(ClusterCollection row) {
    if (row.equals(SdnRows.SUBNETS)) {
      return reader
          .each(
              List.copyOf(reader.objects(SdnRows.VNETS).objects().keySet()),
              vnet -> edited(row.path(vnet), "vnet", "cidr"))
          .stream()
          .flatMap(List::stream)
          .toList();
    } else if (row.equals(SdnRows.FABRIC_NODES)) {
      return edited("/cluster/sdn/fabrics/node", "fabric_id", "node_id");
    }
    return edited(
        row.path(""), row.call(ApiCall.Method.POST, "").parameters().sequencedKeySet().getFirst());
  }

  /** A new fabric has even its name among the pending fields. */
  static String key(Json.Obj listed, String name) {
    return listed.text(name, listed.get("pending").asObject().text(name, ""));
  }

  private List<String> edited(String path, String... keys) {
    return reader.call(withPending(path)).objects().stream()
        .filter(one -> one.has("state"))
        .map(one -> Stream.of(keys).map(key -> key(one, key)).collect(Collectors.joining("/")))
        .sorted()
        .toList();
  }

  /** Explains why another user's {@link #pending()} changes prevent PIVM's. */
  public static String foreign(List<String> pending) {
    return "somebody has edited "
        + SpelledNumbers.first(1, pending)
        + " without applying it; apply that in Proxmox (Datacenter > SDN), or discard it with:"
        + " pvesh create /cluster/sdn/rollback";
  }

  /**
   * Returns the reasons why the nodes' networks must not be reloaded now.
   *
   * @param edited tests if a node has pending changes to its interfaces
   */
  public List<String> unreadyNodes(Predicate<String> edited) {
    List<String> reasons = new ArrayList<>();
    for (String node : reader.inventory().nodes().keySet()) {
      if (!reader.inventory().online(node)) {
        reasons.add(node + " is offline, and SDN is applied to all nodes at once; start it first");
      } else if (edited.test(node)) {
        reasons.add(
            node
                + " has pending network changes, which applying SDN would activate; apply or revert them first");
      }
    }
    return reasons;
  }

  /**
   * A zone or vnet that doesn't work on a node.
   *
   * @param vnet empty for a zone that has none
   */
  public record Fault(String node, String zone, String vnet, String status, String detail) {
    public String sentence() {
      return (vnet.isEmpty() ? "zone " + zone : "vnet " + vnet)
          + " has the status "
          + status
          + " on "
          + node
          + (detail.isEmpty() ? "" : " (" + detail + ")");
    }
  }

  /** Asks the nodes that are online. */
  public List<Fault> faults() {
    Inventory inventory = reader.inventory();
    return reader.each(inventory.onlineNodes(), this::faultsOn).stream()
        .flatMap(List::stream)
        .toList();
  }

  private List<Fault> faultsOn(String node) {
    String path = "/nodes/" + node + "/sdn/zones";
    List<Fault> faults = new ArrayList<>();
    for (Json.Obj zone : unavailable(path)) {
      String name = zone.text("zone", "");
      List<Json.Obj> vnets =
          reader.inventory().rights().has("/sdn/zones/" + name, "SDN.Audit")
              ? unavailable(path + "/" + name + "/content")
              : List.of();
      (vnets.isEmpty() ? List.of(zone) : vnets)
          .forEach(one ->
              faults.add(
                  new Fault(
                      node,
                      name,
                      one.text("vnet", ""),
                      one.text("status", ""),
                      one.text("statusmsg", "").strip())));
    }
    return faults;
  }

  private List<Json.Obj> unavailable(String path) {
    return reader.call(ApiCall.get(path)).objects().stream()
        .filter(one -> !"available".equals(one.text("status")))
        .toList();
  }
}
