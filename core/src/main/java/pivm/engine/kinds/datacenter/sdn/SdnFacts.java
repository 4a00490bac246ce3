package pivm.engine.kinds.datacenter.sdn;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;

/** Looks SDN's objects up, as they are after a plan. */
record SdnFacts(ObjectFacts facts) {
  /** Returns an empty text if the field or the object is missing. */
  String field(ClusterCollection row, String id, String name) {
    Map<String, String> fields = facts.objects(row).get(id);
    return fields == null ? "" : fields.getOrDefault(name, "");
  }

  /** Returns no fields if the zone is missing. */
  Map<String, String> zone(String id) {
    return facts.objects(SdnRows.ZONES).getOrDefault(id, new TreeMap<>());
  }

  /**
   * Returns the nodes whose main routing table gets a zone's subnets. An evpn zone has a table of
   * its own.
   */
  List<String> routers(Map<String, String> zone) {
    return "simple".equals(zone.get("type"))
        ? CollectionField.nodes(zone.get("nodes"), facts.inventory())
        : List.copyOf(CollectionField.words(zone.get("exitnodes")));
  }

  /** Returns a field of a vnet's zone. */
  String ofZone(String vnet, String name) {
    return field(SdnRows.ZONES, field(SdnRows.VNETS, vnet, "zone"), name);
  }

  List<String> having(ClusterCollection row, String name, @Nullable String value) {
    return facts.objects(row).entrySet().stream()
        .filter(one -> value != null && value.equals(one.getValue().get(name)))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns the other objects that have the value which a change gives to a field. */
  Stream<String> sharing(ClusterCollection row, ObjectDifference change, String name) {
    return having(row, name, change.after().get(name)).stream()
        .filter(id -> !id.equals(change.id()));
  }

  /** True if a vnet has subnets before the plan. */
  boolean hasSubnets(String vnet) {
    return facts.reader().object(SdnRows.VNETS, vnet) != null
        && !facts.reader().objects(SdnRows.SUBNETS, vnet).isEmpty();
  }
}
