package pivm.engine.observe.trouble;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Consumer;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.NodeSystems;
import pivm.engine.kinds.datacenter.system.SystemRows;
import pivm.engine.kinds.datacenter.system.SystemShape;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.operation.OperationCalls;
import pivm.engine.model.outage.HaAffinity;
import pivm.engine.report.NameList;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * Finds the settings of a node's system that an HA guest may rely on, and that a node which HA may
 * move it to lacks.
 */
record NodeDifferences(Inventory hosted, NodeSystems systems, Consumer<UnreadPart> unread) {
  private static final List<ClusterCollection> ROWS =
      List.of(SystemRows.MODULES, SystemRows.SYSCTLS, SystemRows.KERNEL_ARGS);

  List<ClusterHealth.Risk> of(List<ObservedGuest> guests) {
    var affinity = new HaAffinity(hosted);
    var read = new HashMap<String, Optional<Map<String, Map<String, String>>>>();
    var affected = new LinkedHashMap<List<String>, List<ObservedGuest>>();
    for (ObservedGuest guest : guests) {
      String names = guest.byHa() ? reliedOn(guest) : "";
      for (String other : hosted.nodes().keySet()) {
        if (names.isEmpty()
            || other.equals(guest.node())
            || !hosted.online(other)
            || affinity
                .preferred(OperationCalls.serviceId(guest.type(), guest.vmid()), List.of(other))
                .isEmpty()) {
          continue;
        }
        var here = read.computeIfAbsent(guest.node(), this::settings).orElse(Map.of());
        var there = read.computeIfAbsent(other, this::settings).orElse(here);
        List<String> lacking =
            here.keySet().stream()
                .filter(name ->
                    name.matches(".* (" + names + ")")
                        && !Objects.equals(here.get(name), there.get(name)))
                .toList();
        if (!lacking.isEmpty()) {
          affected
              .computeIfAbsent(
                  List.of(other, guest.node() + " in the " + SpelledNumbers.list(lacking)),
                  _ -> new ArrayList<>())
              .add(guest);
        }
      }
    }
    return affected.entrySet().stream()
        .map(one ->
            new ClusterHealth.Risk(
                "node " + one.getKey().getFirst(),
                one.getKey().getFirst(),
                ClusterHealth.Cause.NODES_DIFFER,
                null,
                "HA may move "
                    + NameList.of(one.getValue().stream().map(ObservedGuest::subject).toList())
                    + " here, but it differs from "
                    + one.getKey().getLast(),
                one.getValue().stream().map(ObservedGuest::vmid).toList(),
                null,
                "pivm import nodes"))
        .toList();
  }

  /**
   * Returns a pattern for the names of modules, sysctls and kernel arguments. A container shares
   * its node's kernel.
   */
  private static String reliedOn(ObservedGuest guest) {
    GuestConfig config = guest.config();
    Set<String> keys = config == null ? Set.of() : config.values().keySet();
    var names = new StringJoiner("|");
    if (guest.type() == GuestType.LXC) {
      names.add(
          "overlay|br_netfilter|wireguard|ip_vs.*|ip6?_?table.*|nfsd|vm\\.(max_map_count|overcommit_memory)|fs\\.inotify\\..*|kernel\\.keys\\..*");
    }
    if (keys.stream().anyMatch(key -> key.matches("dev\\d+"))) {
      names.add("nvidia.*|i915.*");
    }
    if (keys.stream().anyMatch(key -> key.startsWith("hostpci"))) {
      names.add("vfio.*|.*iommu|pcie_acs_override|nouveau|nvidia|amdgpu|i915.*");
    }
    if (keys.contains("hugepages")) {
      names.add(".*hugepages.*");
    }
    if (String.valueOf(guest.value("cpu")).matches("(cputype=)?host(,.*)?")) {
      names.add("kvm.*");
    }
    return names.toString();
  }

  private Optional<Map<String, Map<String, String>>> settings(String node) {
    return Reading.attempt(() -> Optional.of(systems.of(node)))
        .orReport("the system of " + node, unread, Optional.empty())
        .map(system -> {
          var all = new TreeMap<String, Map<String, String>>();
          ROWS.forEach(row ->
              SystemShape.of(row)
                  .objects(system)
                  .forEach((key, object) -> all.put(row.subject(key), row.values(object))));
          return all;
        });
  }
}
