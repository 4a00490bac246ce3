package pivm.engine.kinds.datacenter.mapping;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.inventory.HostingFacts;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.RequiredPrivileges;
import pivm.engine.model.outage.StartNeeds;
import pivm.engine.model.plan.ChangeAction;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/**
 * Blocks what Proxmox accepts in a mapping, but refuses when a VM starts. The effect of a dropped
 * node on the guests is reported as a consequence of the plan.
 *
 * @param type {@code pci}, {@code usb} or {@code dir}
 */
record MappingRules(String type) implements CollectionRules {
  @Override
  public Map<String, String> problems(String id, Map<String, String> values) {
    return MapEntries.byNode(values).entrySet().stream()
        .filter(node -> type.equals("dir") && node.getValue().size() > 1)
        .map(node -> Map.of("map", "has several directories for " + node.getKey() + "; keep one"))
        .findFirst()
        .orElse(Map.of());
  }

  @Override
  public List<RequiredPrivileges> privileges(ObjectDifference change) {
    return change.action() == ChangeAction.CHANGE
        ? List.of()
        : List.of(
            RequiredPrivileges.on(
                "/mapping/" + type, "create and remove mappings", "Mapping.Modify"));
  }

  @Override
  public Inventory provide(ObjectDifference change, Inventory inventory) {
    return inventory.withHosting(
        inventory
            .hosting()
            .withMapping(
                name(change),
                HostingFacts.Mapping.of(
                    change.after().getOrDefault("map", ""),
                    "1".equals(change.after().get("live-migration-capable")))));
  }

  private String name(ObjectDifference change) {
    return type + "/" + change.id();
  }

  @Override
  public boolean precedes(ObjectDifference change, Operation other, Inventory inventory) {
    return !change.removes() && users(change).needs(other, inventory);
  }

  private VmUsage users(ObjectDifference change) {
    return new VmUsage(config -> StartNeeds.mappings(config).contains(name(change)));
  }

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    if (change.removes()) {
      users(change).reviewRemoval(facts, review);
      return;
    }
    if (change.changes("mdev")) {
      review.risk("keep {} from starting unless mdev matches the devices", "the VMs that use it");
    }
    var before = MapEntries.byNode(change.before());
    var after = MapEntries.byNode(change.after());
    after.forEach((node, entries) -> {
      if (!entries.equals(before.get(node))) {
        written(node, entries, facts, review);
      }
    });
    before.forEach((node, entries) -> {
      List<Map<String, String>> kept = after.get(node);
      if (kept == null
          && !(facts.inventory().rights().seesAllGuests()
              && (facts.inventory().node(node) == null || facts.inventory().online(node)))) {
        review.risk("perhaps leave guests that PIVM can't read unable to start on {}", node);
      } else if (kept != null
          && !places(kept).containsAll(places(entries))
          && users(change).mayExist(facts)) {
        review.risk(
            "take a "
                + (type.equals("dir") ? "directory" : "device")
                + " on {} from the guests that use it",
            node);
      }
    });
  }

  private static List<String> places(List<Map<String, String>> entries) {
    return entries.stream().map(entry -> entry.get("id") + " " + entry.get("path")).toList();
  }

  private void written(
      String node, List<Map<String, String>> entries, ObjectFacts facts, ObjectReview review) {
    if (facts.inventory().node(node) == null) {
      review.block("there is no node " + node);
    } else if (type.equals("usb") && entries.size() > 1) {
      review.block(
          "no VM can start with several USB devices for "
              + node
              + " in one mapping; give each its own");
    } else if (type.equals("pci") && facts.inventory().online(node)) {
      Json devices =
          Objects.requireNonNullElse(
              facts.find(ApiCall.get("/nodes/" + node + "/hardware/pci")), Json.Null.NULL);
      devices.objects().forEach(device -> entries.forEach(entry -> compare(entry, device, review)));
    }
  }

  /**
   * From pve-guest-common, {@code assert_valid} in PVE/Mapping/PCI.pm. A device that isn't there
   * may be installed later.
   */
  private static void compare(Map<String, String> entry, Json.Obj device, ObjectReview review) {
    String path = entry.getOrDefault("path", "").split(";", 2)[0];
    if (!List.of(path, path + ".0").contains(device.text("id", ""))
        || !pair(device, "").equals(entry.get("id"))) {
      return;
    }
    var actual = new TreeMap<String, String>();
    if (device.integer("iommugroup", -1) >= 0) {
      actual.put("iommugroup", device.text("iommugroup", ""));
    }
    if (device.has("subsystem_vendor")) {
      actual.put("subsystem-id", pair(device, "subsystem_"));
    }
    if (!entry.entrySet().containsAll(actual.entrySet())) {
      review.block(
          "no VM could start with "
              + path
              + " on "
              + entry.get("node")
              + " unless its entry has "
              + actual.entrySet().stream().map(Object::toString).collect(Collectors.joining(",")));
    }
  }

  private static String pair(Json.Obj device, String prefix) {
    return (device.text(prefix + "vendor") + ":" + device.text(prefix + "device"))
        .replace("0x", "");
  }
}
